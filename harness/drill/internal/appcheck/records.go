package appcheck

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	listTimeout = 30 * time.Second
	// maxListRetry is how long a listing is repeated while it fails or lacks records, because it may read from a replica.
	maxListRetry = 10 * time.Second
	// The first number is random, so that no earlier drill or other data has used it. All have nine digits, and fit into 32 bits.
	minFirstNumber, maxFirstNumber = 100_000_000, 900_000_000
)

// records is the state of an application's numbered records.
type records struct {
	mu          sync.Mutex
	log         func(harness.RecordWrite) // nil after the listing that follows the recovery
	first, next int64
	expected    []int64 // the acknowledged numbers, without those that a listing has lacked
}

func newRecords(log func(harness.RecordWrite)) *records {
	first := minFirstNumber + rand.Int64N(maxFirstNumber-minFirstNumber)
	return &records{log: log, first: first, next: first}
}

// write runs the write command with a new number. No number is used again, because a failed write may have taken effect.
func (p *Probe) write(ctx context.Context) (harness.Output, error) {
	r := p.records
	r.mu.Lock()
	w := harness.RecordWrite{Application: p.app.Name, Number: r.next, Call: p.recorder.Now()}
	r.next++
	r.mu.Unlock()

	command := p.app.Write
	if all := strings.Fields(command); len(all) == 1 { // a program without arguments would not see $1
		command = all[0] + ` "$1"`
	}
	out, err := p.shell(ctx, fmt.Sprintf("export RECORD=%d; set -- %[1]d; %s", w.Number, command), checkTimeout)
	w.Acked = err == nil && out.ExitCode == 0

	r.mu.Lock()
	defer r.mu.Unlock()
	w.Return = p.recorder.Now()
	if r.log != nil {
		r.log(w)
		if w.Acked {
			r.expected = append(r.expected, w.Number)
		}
	}
	return out, err
}

// Acked returns the numbers of the acknowledged records that are not known to be lost.
func (p *Probe) Acked() []int64 {
	if p.records == nil {
		return nil
	}
	p.records.mu.Lock()
	defer p.records.mu.Unlock()
	return slices.Clone(p.records.expected)
}

// List records a listing of the application's records, if it has any. It returns a problem unless all acknowledged ones are
// listed. After a listing that follows the fault, writes only show whether the application works, and are no longer logged.
func (p *Probe) List(ctx context.Context, stage harness.ApplicationStage) (problem string) {
	r := p.records
	if r == nil {
		return ""
	}
	r.mu.Lock()
	if stage != harness.BeforeStrike {
		r.log = nil
	}
	expected := slices.Clone(r.expected)
	listing := harness.RecordListing{Stage: stage, At: p.recorder.Now(), Problem: "the drill was stopped"}
	r.mu.Unlock()

	var missing []int64
	_ = wait.Until(ctx, interval, "the records are listed", func(ctx context.Context) (bool, string) { // listing has the result
		// A listing that fails must not replace one that has shown a loss.
		if found, problem := p.listOnce(ctx); problem == "" || listing.Problem != "" {
			listing.Found = found
			listing.Problem = problem
		}
		missing = slices.DeleteFunc(slices.Clone(expected), listing.Has)
		return (listing.Problem == "" && len(missing) == 0) || p.recorder.Now() >= listing.At+maxListRetry, ""
	})
	p.recorder.AddRecordListing(p.app.Name, listing)
	if listing.Problem != "" || len(missing) == 0 {
		return listing.Problem
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.expected = slices.DeleteFunc(r.expected, func(number int64) bool { return slices.Contains(missing, number) })
	return fmt.Sprintf("its list command does not print %d of the %s that its write command has acknowledged", len(missing), words.Count(len(expected), "record"))
}

// listOnce runs the list command, and returns the drill's own numbers in its output.
func (p *Probe) listOnce(ctx context.Context) (found []harness.RecordRange, problem string) {
	out, err := p.shell(ctx, p.app.List, listTimeout)
	switch {
	case err != nil:
		return nil, hostProblem(p.app.Host, err)
	case out.ExitCode != 0:
		return nil, p.failure("its list command", out, listTimeout)
	case out.Dropped > 0:
		return nil, "its list command prints more than 1 MiB; list only the records of the write command"
	}

	p.records.mu.Lock()
	first, next := p.records.first, p.records.next
	p.records.mu.Unlock()

	var numbers []int64
	for line := range strings.Lines(out.Stdout) {
		line = strings.TrimSpace(line)
		number, err := strconv.ParseInt(line, 10, 64)
		switch {
		case line == "":
		case err != nil:
			return nil, fmt.Sprintf("its list command must print one number on each line, but prints %q", oneLine(p.masked(line)))
		case first <= number && number < next:
			numbers = append(numbers, number)
		}
	}
	return rangesOf(numbers), ""
}

func rangesOf(numbers []int64) (ranges []harness.RecordRange) {
	slices.Sort(numbers)
	for _, number := range numbers {
		if last := len(ranges) - 1; last >= 0 && number <= ranges[last].To+1 {
			ranges[last].To = number
			continue
		}
		ranges = append(ranges, harness.RecordRange{From: number, To: number})
	}
	return ranges
}
