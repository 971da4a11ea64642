package workstation

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
)

// executedCommand is a command of a script, with its own output.
type executedCommand struct {
	event     event
	printed   *clip.Clip
	failed    bool // the next command found a status other than 0
	ownStatus int  // which "!" does not invert
}

// recent is the last commands of a script, in order.
type recent []executedCommand

// maxRecent is how many commands are kept. It is enough for one round of a loop that waits.
const maxRecent = 64

func (r recent) with(e event) recent {
	return append(r[max(0, len(r)-maxRecent+1):], executedCommand{event: e, printed: &clip.Clip{Most: maxEvent}})
}

// noteStatus records the own status of the last command, if that is e.
func (r recent) noteStatus(e event, status int) {
	if n := len(r); n > 0 && r[n-1].event == e {
		r[n-1].ownStatus = status
	}
}

// beforeExit returns the command that led to the script's `exit`. Unlike in script, a failure behind "!" counts.
func (r recent) beforeExit() harness.TracedCommand {
	script := r.script()
	for i, c := range r {
		script[i].Failed = c.failed || c.ownStatus != 0
	}
	return script.BeforeExit()
}

// expansionOf returns the expansion of a command's last run.
func (r recent) expansionOf(c harness.TracedCommand) string {
	for _, one := range slices.Backward(r) {
		if one.event.text == c.Text && placeOf(one.event.place) == c.Place {
			return one.event.expanded
		}
	}
	return ""
}

// script returns the commands as the evidence has them.
func (r recent) script() (script traced.Script) {
	for _, c := range r {
		output, _ := c.printed.Kept()
		script = append(script, harness.TracedCommand{
			Place: placeOf(c.event.place), Text: c.event.text, Output: string(output), Function: c.event.function, Failed: c.failed, Unset: c.event.unset,
		})
	}
	return script
}
