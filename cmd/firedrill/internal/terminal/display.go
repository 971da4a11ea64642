package terminal

import (
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Display formats drills for one output.
type Display struct{ style render.Style }

// NewDisplay returns the display for a writer. It shows everything if verbose is set or the writer is not a terminal.
func NewDisplay(w io.Writer, verbose bool) Display {
	style := Style(w)
	style.Brief = Is(w) && !verbose
	return Display{style}
}

// Result returns the result of a drill as text.
func (d Display) Result(r reports.Report) string { return d.style.Summary(r) }

// Progress returns a function that writes the events of one drill, each line after a prefix. Calls of it must not overlap.
func (d Display) Progress(prefix string, write func(string)) func(harness.Event) {
	style := d.style
	if style.Width > 0 {
		style.Width = max(style.Width-len(prefix), 1)
	}
	heading := style.ProgressHeading()
	filter := briefFilter{crashes: map[string]int{}}
	return func(e harness.Event) {
		if style.Brief && !filter.keep(&e) {
			return
		}
		lines := strings.TrimSuffix(heading+style.Progress(e), "\n")
		heading = ""
		write(prefix + strings.ReplaceAll(lines, "\n", "\n"+prefix) + "\n")
	}
}
