package workstation

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// ran is a command of a script, with its own output.
type ran struct {
	event   event
	printed *relay.Clip
	failed  bool // the next command found a status other than 0
}

func (r ran) output() string {
	if r.printed == nil {
		return ""
	}
	text, _ := r.printed.Kept()
	return string(text)
}

// recent is the last commands of a script, in order.
type recent []ran

// maxRecent is how many commands are kept. It is enough for one round of a loop that waits.
const maxRecent = 64

func (r recent) with(e event) recent {
	return append(r[max(0, len(r)-maxRecent+1):], ran{event: e, printed: &relay.Clip{Most: maxEvent}})
}

// Commands that do none of a runbook's work.
var (
	exits    = lazyregexp.New(`^(exit|return)\b`)
	prints   = lazyregexp.New(`^(>&2 )?(echo|printf|logger|cat( >&2)? <<)`)
	sleeps   = lazyregexp.New(`^sleep\b`)
	controls = lazyregexp.New(`^((exit|return|break|continue|true|false|for|case|let|shift|local|test|date)\b|: |:$|\[|\(\(|\w+\+?=(\$\(\(.*\)\)|"?\$\((date|expr)\b.*|[^(` + "`" + `]*)$)`)
)

// works reports whether a command does more than to print, to wait, to count or to decide.
func (e event) works() bool {
	return !e.function && !prints.MatchString(e.text) && !sleeps.MatchString(e.text) && !controls.MatchString(e.text)
}

// culprit returns the command at which a script has failed, and its output. The output of an `exit` is the messages before it,
// and the output of a command that failed before those. If the script ran out of time in a loop, the culprit is the command for
// which the loop waited, not its `sleep`.
func (r recent) culprit(timedOut bool) (_ event, output string) {
	if len(r) == 0 {
		return event{}, ""
	}
	last, before := r[len(r)-1], r[:len(r)-1]
	if timedOut && !last.event.works() {
		for _, c := range slices.Backward(r.round()) {
			if c.event.works() {
				return c.event, c.output()
			}
		}
	}
	output = last.output()
	if !exits.MatchString(last.event.text) {
		return last.event, output
	}
	for _, c := range slices.Backward(before) {
		announces := c.event.function || prints.MatchString(c.event.text)
		if announces || c.failed {
			output = c.output() + output
		}
		if !announces {
			break
		}
	}
	return last.event, output
}

// round returns the commands since the last command ran before, or nothing if it is in no loop.
func (r recent) round() recent {
	last := r[len(r)-1]
	for i, c := range slices.Backward(r[:len(r)-1]) {
		if c.event.place == last.event.place && c.event.text == last.event.text {
			return r[i+1:]
		}
	}
	return nil
}
