package appcheck

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

var withRecords = layout.Application{Write: "insert it", List: "select"}

// numbers returns the lines of the records that a probe has tried to write, without the first few.
func numbers(p *Probe, skipped int64) (lines string) {
	p.records.mu.Lock()
	defer p.records.mu.Unlock()
	for n := p.records.first + skipped; n < p.records.next; n++ {
		lines += fmt.Sprintln(" ", n)
	}
	return lines
}

func TestOnlyAWholeListOfNumbersCounts(t *testing.T) {
	for _, c := range []struct {
		want string
		list func(p *Probe, second int) harness.Output
	}{
		{"", func(p *Probe, _ int) harness.Output {
			return harness.Output{Stdout: "7\n\n" + numbers(p, 0) + numbers(p, 0)}
		}},
		{"", func(p *Probe, second int) harness.Output {
			return harness.Output{Stdout: numbers(p, int64(max(0, 8-second)))}
		}},
		{"does not print 2 of the 4 records", func(p *Probe, _ int) harness.Output { return harness.Output{Stdout: numbers(p, 2)} }},
		{"does not print 4 of the 4 records", func(*Probe, int) harness.Output { return harness.Output{Stdout: "1\n2\n3\n4\n"} }},
		{"does not print 4 of the 4 records", func(_ *Probe, second int) harness.Output { return harness.Output{ExitCode: second / 5} }},
		{`but prints "(4 rows)"`, func(p *Probe, _ int) harness.Output { return harness.Output{Stdout: numbers(p, 0) + "(4 rows)\n"} }},
		{"exits with status 1", func(p *Probe, _ int) harness.Output { return harness.Output{Stdout: numbers(p, 0), ExitCode: 1} }},
		{"more than 1 MiB", func(p *Probe, _ int) harness.Output { return harness.Output{Stdout: numbers(p, 0), Dropped: 1} }},
	} {
		synctest.Test(t, func(t *testing.T) {
			var p *Probe
			p = probeOf(t, withRecords, func(second int, command string) (harness.Output, error) {
				if command == withRecords.List {
					return c.list(p, second), nil
				}
				return harness.Output{}, nil
			})
			p.Await(t.Context(), harness.BeforeStrike, 0, time.Minute)
			problem := p.List(t.Context(), harness.BeforeStrike)
			NewWithT(t).Expect(problem).To(ContainSubstring(c.want))
			NewWithT(t).Expect(problem == "").To(Equal(c.want == ""), problem)
		})
	}
}

func TestAWriteThatHangsIsAnOutageAndNotAcknowledged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewWithT(t)
		p := probeOf(t, withRecords, func(_ int, command string) (harness.Output, error) {
			if strings.HasSuffix(command, withRecords.Write) {
				return harness.Output{ExitCode: exitTimedOut, Duration: checkTimeout}, nil
			}
			return harness.Output{}, nil
		})
		g.Expect(p.Await(t.Context(), harness.BeforeStrike, 0, time.Minute)).To(And(
			HaveField("Status", harness.ApplicationDown), HaveField("Text", "its write command on pg-1 does not finish within 10 s"),
		))
		g.Expect(p.Acked()).To(BeEmpty())
	})
}

func TestEveryFormOfWriteGetsANewNumber(t *testing.T) {
	g := NewWithT(t)
	program := filepath.Join(t.TempDir(), "insert")
	g.Expect(os.WriteFile(program, []byte("#!/bin/sh\necho $1\n"), 0o700)).To(Succeed())
	sh := func(ctx context.Context, command string, limit time.Duration) (harness.Output, error) {
		out, err := exec.CommandContext(ctx, "sh", "-c", limited(command, limit)).Output()
		return harness.Output{Stdout: string(out)}, err
	}
	var logged []harness.RecordWrite
	p := New(layout.Application{Write: "unset"}, newRecorder(t), sh, func(w harness.RecordWrite) { logged = append(logged, w) })
	for i, command := range []string{program + "\n", "echo $1 # a comment", "set -e\nprintenv RECORD\n"} {
		p.app.Write = command
		number := p.records.first + int64(i)
		g.Expect(p.write(t.Context())).To(HaveField("Stdout", fmt.Sprintln(number)), command)
		g.Expect(logged[i]).To(And(HaveField("Number", number), HaveField("Acked", true)))
	}
}
