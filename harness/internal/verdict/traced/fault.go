package traced

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Fault is the command because of which a script did not do its work.
type Fault struct {
	Command harness.TracedCommand
	Index   int    // its position in the script
	Message string // its error, or else what the script printed before it exited
	// Guard is true if the command is a test, after which the script exited with a message.
	Guard bool
}

// ExitNotFound is the status of a command that the shell did not find.
const ExitNotFound = 127

// Fault returns the command at fault in the whole trace of a script, which may have exited with status 0. A failed program comes
// first. Next is the last removal, if the script's files are gone. Last is the test or the `exit` at which the script stopped.
func (s Script) Fault(filesGone bool) (_ Fault, ok bool) {
	if len(s) == 0 {
		return Fault{}, false
	}
	last, lastOutput := s.Culprit(false)
	gaveUp := last.Failed && Exits(last.Text)
	stop := s.stop()
	at := s.failedProgram(stop)
	if at < 0 && filesGone && !gaveUp {
		at = s.lastIndex(func(c harness.TracedCommand) bool { return Removes(c.Text) && !c.Failed })
	}
	if at < 0 {
		at = stop
	}
	if at < 0 {
		return Fault{}, false
	}

	f := Fault{Command: s.asWritten(at), Index: at, Message: words.ErrorIn(s[at].Output)}
	if at == stop && gaveUp {
		f.Message = cmp.Or(f.Message, s.Messages(), words.ErrorIn(lastOutput))
		f.Guard = !isError(s[at]) && slices.ContainsFunc(s[at+1:], func(c harness.TracedCommand) bool { return Prints(c.Text) })
	}
	return f, true
}

// stop returns the index of the failed command that made a script end, or -1 if the last command succeeded.
func (s Script) stop() int {
	last := len(s) - 1
	if !s[last].Failed {
		return -1
	}
	if isError(s[last]) {
		return last
	}
	decisive := s.Decisive()
	at := slices.IndexFunc(decisive, isError)
	if at < 0 {
		at = slices.IndexFunc(decisive, func(c harness.TracedCommand) bool { return c.Failed && !Exits(c.Text) })
	}
	if at < 0 {
		return last
	}
	return s.lastIndex(func(c harness.TracedCommand) bool { return c == decisive[at] })
}

// failedProgram returns the index of the first error that a script did not handle, preferably one with a message, because later
// errors may follow from it. Without one, it returns the last error that may have been handled or is a notification's, or -1.
func (s Script) failedProgram(stop int) int {
	silent := -1
	tested := -1
	for i, c := range s {
		switch rest := s[i+1:]; {
		case !isError(c), i != stop && (rest.makesUpFor(c) || (Notifies(c) && !c.Tested)):
		case Notifies(c), i != stop && rest.mayHandle(c):
			tested = i
		case c.Output != "":
			return i
		case silent < 0:
			silent = i
		}
	}
	if silent >= 0 {
		return silent
	}
	return tested
}

// isError reports whether a command failed, and did not just answer a question with "no".
func isError(c harness.TracedCommand) bool {
	return c.Failed && !Exits(c.Text) && (c.ExitCode == ExitNotFound || !has(c.Text, shellscan.Call.Answers))
}

// makesUpFor reports whether s, the commands after a failed one, ignore it, repeat it with success, or run an alternative in the
// same line. Only a snapshot makes up for a snapshot.
func (s Script) makesUpFor(failed harness.TracedCommand) bool {
	if SavesSnapshot(failed) {
		return slices.ContainsFunc(s, func(c harness.TracedCommand) bool { return SavesSnapshot(c) && !c.Failed && !c.Function })
	}
	if s.repeats(failed) || (len(s) > 0 && ignores(s[0].Text)) {
		return true
	}
	return s.mayHandle(failed) && location.Parse(s[slices.IndexFunc(s, Works)].Place).IsWithin(failed.Place)
}

// mayHandle reports whether the script tested the status of a failed command, and the next work in s succeeded.
func (s Script) mayHandle(failed harness.TracedCommand) bool {
	next := slices.IndexFunc(s, Works)
	return failed.Tested && !SavesSnapshot(failed) && next >= 0 && !s[next].Failed
}

// asWritten returns the command at an index. If its function only passes on its arguments, as `retry` does, or only exits, as
// `die` does, the result has the location and the text of the call.
func (s Script) asWritten(at int) harness.TracedCommand {
	c := s[at]
	for {
		callers := location.Parse(c.Place).Callers().String()
		call := s[:at].lastIndex(func(other harness.TracedCommand) bool { return other.Function && other.Place == callers })
		if call < 0 {
			return c
		}
		onlyExits := Exits(c.Text) && len(s[call:at].withoutMessages()) == 0
		passesOn := slices.ContainsFunc(variablesIn(c.Text), func(name string) bool { return strings.ContainsAny(name, "@*") })
		if !onlyExits && !passesOn {
			return c
		}
		c.Place = s[call].Place
		c.Text = s[call].Text
		at = call
	}
}

// EndedForProbe reports whether a script ended because the command at a location, such as `command -v`, did not find a program.
func (s Script) EndedForProbe(place string) bool {
	if len(s) == 0 {
		return false
	}
	if at := s.failedProgram(s.stop()); at >= 0 && s[at].ExitCode != ExitNotFound {
		return false
	}
	last := s[len(s)-1]
	stopped := last.Failed && (Exits(last.Text) || !last.Tested)
	if !stopped && slices.ContainsFunc(s, SavesSnapshot) {
		return false
	}
	askedMore := false // a later question decided, unless it read the probe's output
	for _, c := range s.Decisive() {
		if c.Place == place {
			return !askedMore || first(c.Text).Is(shellscan.Assigns)
		}
		askedMore = askedMore || probes(c.Text) || (tests(c.Text) && !slices.Contains(variablesIn(c.Text), "?"))
	}
	return false
}

// IsIgnored reports whether `|| true` follows the command at an index.
func (s Script) IsIgnored(at int) bool { return at+1 < len(s) && ignores(s[at+1].Text) }

// Obstacles returns the errors, and the questions about the host, that may have kept a script from a part of its work: those because
// of which it ended, and those whose status it tested.
func (s Script) Obstacles() (ending, tested Script) {
	if len(s) == 0 {
		return nil, nil
	}
	last := s[len(s)-1]
	gaveUp := Exits(last.Text) || (last.Failed && !last.Tested)
	if gaveUp || last.Failed {
		ending = slices.DeleteFunc(s.Decisive(), func(c harness.TracedCommand) bool {
			asksHost := probes(c.Text) || has(c.Text, shellscan.Call.TestsFile)
			return !isError(c) && (!gaveUp || !asksHost)
		})
	}
	for i, c := range s {
		if c.Tested && (isError(c) || (c.Failed && probes(c.Text))) && s.isUnresolved(i) {
			tested = append(tested, c)
		}
	}
	return ending, tested
}

// MissedProgram reports whether a script did not find a program, other than for a notification, and did not ignore that.
func (s Script) MissedProgram() bool {
	for i, c := range s {
		if isError(c) && c.ExitCode == ExitNotFound && !Notifies(c) && s.isUnresolved(i) {
			return true
		}
	}
	return false
}

// isUnresolved reports whether a script neither ignored the failure at an index, nor repeated that command with success.
func (s Script) isUnresolved(at int) bool { return !s.IsIgnored(at) && !s[at+1:].repeats(s[at]) }

// repeats reports whether s, the commands after a failed one, run it again with success.
func (s Script) repeats(failed harness.TracedCommand) bool {
	return slices.ContainsFunc(s, func(c harness.TracedCommand) bool {
		return c.Place == failed.Place && c.Text == failed.Text && !c.Failed
	})
}

func (s Script) lastIndex(test func(harness.TracedCommand) bool) int {
	for i, c := range slices.Backward(s) {
		if test(c) {
			return i
		}
	}
	return -1
}
