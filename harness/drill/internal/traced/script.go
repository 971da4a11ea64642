package traced

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Script is the last commands of a script, in order.
type Script []harness.TracedCommand

// Culprit returns the command at which a script has failed, and its output. The output of an `exit` is the messages before it,
// and the output of a command that failed before those. If the script ran out of time in a loop, the culprit is the command for
// which the loop waited, not its `sleep`.
func (s Script) Culprit(timedOut bool) (_ harness.TracedCommand, output string) {
	if len(s) == 0 {
		return harness.TracedCommand{}, ""
	}
	last := s[len(s)-1]
	before := s[:len(s)-1]
	if timedOut && !Works(last) {
		for _, c := range slices.Backward(s.Round()) {
			if Works(c) {
				return c, c.Output
			}
		}
	}
	output = last.Output
	if !Exits(last.Text) {
		return last, output
	}
	for _, c := range slices.Backward(before) {
		announces := c.Function || Prints(c.Text)
		if announces || c.Failed {
			output = c.Output + output
		}
		if !announces {
			break
		}
	}
	return last, output
}

// Round returns the commands since the last command ran before, or nothing if it is in no loop.
func (s Script) Round() Script {
	last := s[len(s)-1]
	for i, c := range slices.Backward(s[:len(s)-1]) {
		if c.Place == last.Place && c.Text == last.Text {
			return s[i+1:]
		}
	}
	return nil
}

// CalledFrom separates the frames of a place.
const CalledFrom = ", called from "

// IsWithin reports whether a place is a line, or in a function that this line calls.
func IsWithin(place, line string) bool {
	return line != "" && strings.Contains(CalledFrom+place+",", CalledFrom+line+",")
}
