package terminal

import (
	"io"
	"os"

	"golang.org/x/term"

	"github.com/etcd-firedrill/firedrill/reports/render"
)

// terminalOf returns the terminal behind a writer. It returns nil for a file, a pipe, or a terminal without escape sequences.
func terminalOf(w io.Writer) *os.File {
	if l, ok := w.(*NonBlockingWriter); ok {
		w = l.to
	}
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb" {
		return f
	}
	return nil
}

// Is reports whether a writer is a terminal.
func Is(w io.Writer) bool { return terminalOf(w) != nil }

// Style returns the style for a writer. A terminal has colours, unless NO_COLOR is set (see https://no-color.org).
func Style(w io.Writer) render.Style {
	f := terminalOf(w)
	if f == nil {
		return render.Style{}
	}
	style := render.Style{Color: os.Getenv("NO_COLOR") == ""}
	if columns, _, err := term.GetSize(int(f.Fd())); err == nil {
		style.Width = columns
	}
	return style
}
