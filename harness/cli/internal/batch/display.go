package batch

import (
	"cmp"
	"fmt"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/terminal"
	"github.com/etcd-firedrill/firedrill/reports"
)

// display prints the progress and the result of one job. In a batch it buffers the progress, and prints it only if the drill
// does not pass, as `go test` does with the log of a test.
type display struct {
	console       *console.Console
	assumptions   *Assumptions // may be nil
	short         bool
	onlyPhases    bool
	number, total int // for "drill N of M"; if total is 0, drills are not announced

	mu       sync.Mutex
	pending  strings.Builder
	warnings []string
}

func (r Runner) display(j Job) *display {
	inBatch := r.MoreFollow || j.Options.Batch != nil
	return &display{console: r.Console, assumptions: r.Assumptions, short: inBatch && !r.Console.Verbose && !j.Options.Keep}
}

// announce prints the number and the name of a drill that begins.
func (d *display) announce(name string, seed int64) {
	if d.total > 0 {
		d.separate()
		d.console.Progress(fmt.Sprintf("drill %d of %d: %s, seed %d\n", d.number, d.total, name, seed))
		d.number++
	}
}

// separate prints an empty line between two drills that are shown in full.
func (d *display) separate() {
	if !d.short {
		d.console.Progress("\n")
	}
}

func (d *display) progress(text string) {
	if !d.short {
		d.console.Progress(text)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pending.WriteString(text)
}

// note saves warnings separately, because the buffered progress is discarded if the drill passes.
func (d *display) note(e harness.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if e.Kind == harness.WarningEvent {
		d.warnings = append(d.warnings, cmp.Or(e.Display, strings.TrimPrefix(e.Host+": "+e.Text, ": ")))
	}
}

// close returns the warnings of a job whose progress was buffered.
func (d *display) close() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.short {
		return nil
	}
	return d.warnings
}

// showOmittedWarnings prints the warnings that exceeded the limit for non-interactive output, because they may explain a
// failure.
func (d *display) showOmittedWarnings() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.onlyPhases {
		for _, text := range d.warnings[min(len(d.warnings), terminal.LogWarnings):] {
			d.console.Progress("warning: " + harness.Printable(text) + "\n")
		}
	}
}

// take returns the buffered progress, and clears the buffer.
func (d *display) take() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer d.pending.Reset()
	return d.pending.String()
}

// release prints the buffered progress.
func (d *display) release() {
	if text := d.take(); text != "" {
		d.console.Progress(text)
	}
}

func (d *display) result(report reports.Report) {
	var text string
	switch {
	case !d.short:
		if report.Verdict != harness.Held {
			d.showOmittedWarnings()
		}
		text = "\n" + d.console.Summary(report)
	case report.Verdict == harness.Held:
		d.take()
		text = d.shortResult(d.assumptions.collect(report))
	default:
		d.release()
		text = "\n" + d.console.Summary(report) + "\n"
	}
	if err := d.console.Result(text, console.Line(report)); err != nil {
		d.console.Complain(err)
	}
}

// shortResult returns the result of a passed drill in a batch. In a plan, that of a safe stop has neither a sentence nor the
// evidence, because the plan's summary says why it stopped.
func (d *display) shortResult(report reports.Report) string {
	if d.assumptions == nil || !stoppedSafely(report) {
		return d.console.Style.Short(report)
	}
	report.Directory = ""
	report.Unfit = nil // a safe stop has no times that could be unreliable
	_, afterSentence, _ := strings.Cut(d.console.Style.Short(report), "\n")
	return afterSentence
}

func stoppedSafely(r reports.Report) bool {
	return r.Complication != nil && r.Complication.Outcome == reports.ComplicationStopped
}
