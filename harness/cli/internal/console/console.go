package console

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Console is the output of a command. Several drills may print to it at once.
type Console struct {
	Out, Err io.Writer
	Style    render.Style // text style for Out
	Format   string       // output format of the result, see AddFormatFlags
	Quiet    bool         // print no progress
	Verbose  bool         // print every event and finding
	// Patience is how long work may take before Busy mentions it. 0 means never.
	Patience time.Duration

	mu   sync.Mutex
	lost error

	warned sync.Map // has the texts of WarnOnce as keys
}

// Print writes to standard output.
func (c *Console) Print(text string) { c.write(c.Out, text) }

// Progress writes to ProgressOut.
func (c *Console) Progress(text string) { c.write(c.ProgressOut(), text) }

// ProgressOut returns standard output, or standard error if the result is JSON.
func (c *Console) ProgressOut() io.Writer {
	if c.JSON() {
		return c.Err
	}
	return c.Out
}

// Summary returns the result of a drill, as text for standard output.
func (c *Console) Summary(r reports.Report) string {
	return terminal.DrillStyle(c.Out, c.Verbose).Summary(r)
}

// Say writes a line to standard error.
func (c *Console) Say(format string, args ...any) { c.write(c.Err, fmt.Sprintf(format+"\n", args...)) }

// WarnOnce writes a warning to standard error, unless it has written the same one before.
func (c *Console) WarnOnce(text string) {
	_, repeated := c.warned.LoadOrStore(text, true)
	if !repeated {
		c.Say("warning: %s", harness.Printable(text))
	}
}

// Complain writes an error and its hints to standard error.
func (c *Console) Complain(err error) {
	if crash := (*crew.Crash)(nil); errors.As(err, &crash) {
		err = hint.Add(err, "this is a bug in firedrill: please report it, with all of the output above")
	}
	text := ageKey.ReplaceAllString(err.Error(), "AGE-SECRET-KEY-***")
	c.Say("firedrill: %s", harness.Printable(strings.TrimRight(text, "\n")))
}

// ageKey matches a private key of age, which an error about a mistyped flag would quote.
var ageKey = lazyregexp.New(`AGE-SECRET-KEY-(PQ-)?1\w+`)

// Lost returns the first write error. The error is reported only when the command ends, because a closed pipe must not abort a
// drill before its teardown.
func (c *Console) Lost() error { return c.lost }

func (c *Console) write(to io.Writer, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, err := io.WriteString(to, text); err != nil && c.lost == nil {
		c.lost = fmt.Errorf("write the output: %w", err)
	}
}
