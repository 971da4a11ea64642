package drillclient

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/clipperhouse/displaywidth"
	"golang.org/x/term"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// followNews calls show for each announcement of a game day, such as the alert or a hint, until the drill ends or ctx is done.
// The returned channel then receives the verdict, or "" if there is none.
func followNews(ctx context.Context, socket string, join bastion.Call, show func(line string)) <-chan string {
	news, to := io.Pipe()
	var verdict strings.Builder
	go func() {
		_, _ = bastion.Do(ctx, socket, join, harness.Streams{Out: to, Err: &verdict}) // the shell works without news too
		_ = to.Close()
	}()
	ended := make(chan string, 1)
	go func() {
		for lines := bufio.NewScanner(news); lines.Scan(); {
			show(harness.Printable(lines.Text()))
		}
		ended <- harness.Printable(verdict.String())
	}()
	return ended
}

// minColumns is the width of the narrowest terminal for which lines are wrapped. An unknown width is 0.
const minColumns = 20

// showNews prints a line on a screen of this machine.
func showNews(screen *os.File, line string) {
	columns, _, err := term.GetSize(int(screen.Fd()))
	kind := ""
	if err == nil {
		kind = cmp.Or(os.Getenv("TERM"), "unknown")
	}
	printNews(screen, kind, columns, line)
}

// printNews prints a line. On a terminal it goes above the cursor, so that the prompt and a half-typed command stay intact. kind
// is the terminal's type, or "" if there is no terminal.
func printNews(screen io.Writer, kind string, columns int, line string) {
	switch {
	case kind == "":
		fmt.Fprintln(screen, line)
	case columns < minColumns || kind == "dumb":
		fmt.Fprintf(screen, "\r\n%s\r\n", line)
	default:
		for _, row := range wrap(line, columns) {
			fmt.Fprintf(screen, aboveCursor, row)
		}
	}
}

// aboveCursor is a format string that inserts a bold row above the cursor. It first moves down and up, which scrolls the screen
// if the cursor is on the last row. It then saves the cursor, inserts the row, restores the cursor, and moves down to the
// displaced row.
const aboveCursor = "\x1bD\x1bM\x1b7\r\x1b[L\x1b[0;1m%s\x1b[m\r\n\x1b8\x1b[B"

// wrap breaks a line into rows of a terminal, between words if it can.
func wrap(line string, columns int) (rows []string) {
	const indent = "    "
	for displaywidth.String(line) > columns {
		row := displaywidth.TruncateString(line, columns, "")
		if space := strings.LastIndex(row, " "); space > len(indent) {
			row = row[:space]
		}
		rows = append(rows, row)
		line = indent + strings.TrimLeft(line[len(row):], " ")
	}
	return append(rows, line)
}
