package terminal

import (
	"fmt"
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// DrillStyle returns the style of a drill for a writer. It shows everything only if verbose is set.
func DrillStyle(w io.Writer, verbose bool) render.Style {
	style := Style(w)
	style.Brief = !verbose
	return style
}

// Progress returns a function that writes the events of one drill, each line after a prefix. Calls of it must not overlap.
// If clock is not nil, its reading replaces the seconds since the drill began.
func Progress(style render.Style, prefix string, clock func() string, write func(string)) func(harness.Event) {
	if style.Width > 0 {
		style.Width = max(style.Width-len(prefix), 1)
	}
	heading := style.ProgressHeading()
	if clock != nil {
		heading = strings.Replace(heading, "seconds", "  clock", 1)
	}
	filter := briefFilter{crashes: map[string]int{}}
	return func(e harness.Event) {
		if style.Brief && !filter.keep(&e) {
			return
		}
		if clock != nil && e.Kind == harness.ServiceEvent && e.Serving != nil && !*e.Serving {
			e.Text = "etcd acknowledges no writes" // the original text has a time that does not match clock
		}

		line := style.Progress(e)
		if clock != nil {
			_, rest, _ := strings.Cut(strings.TrimLeft(line, " "), " ")
			line = fmt.Sprintf("%8s %s", clock(), rest)
		}
		lines := strings.TrimSuffix(heading+line, "\n")
		heading = ""
		write(prefix + strings.ReplaceAll(lines, "\n", "\n"+prefix) + "\n")
	}
}
