package traced

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Script is the last commands of a script, in order.
type Script []harness.TracedCommand

// Culprit returns the command at which a script failed, and its output. For an `exit`, the output consists of the preceding
// messages and the output of any command that failed just before them. If the script timed out in a loop, Culprit returns the
// command that the loop was polling, not its `sleep`.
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

// Round returns the commands of the last loop iteration, or nil if the script's last command was not repeated.
func (s Script) Round() Script {
	last := s[len(s)-1]
	for i, c := range slices.Backward(s[:len(s)-1]) {
		if c.Place == last.Place && c.Text == last.Text {
			return s[i+1:]
		}
	}
	return nil
}

// CalledFrom separates the stack frames in a runbook location, as in "lib.sh:3, called from restore.sh:12".
const CalledFrom = ", called from "

// IsWithin reports whether the location place is the given line, or is in a function called from that line.
func IsWithin(place, line string) bool {
	return line != "" && strings.Contains(CalledFrom+place+",", CalledFrom+line+",")
}
