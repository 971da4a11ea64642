package traced

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// Decisive returns the commands that determined how a script ended. These are the last command, the tests and messages before
// it, the command whose result they examine, and the commands that set their variables.
func (s Script) Decisive() (found Script) {
	if len(s) == 0 {
		return nil
	}
	last := s[len(s)-1]
	for i, c := range slices.Backward(s) {
		if ignores(c.Text) {
			break
		}
		works := Works(c) && !probes(c.Text)
		if works && Exits(last.Text) && s[:i].endsInFailure(c) {
			continue // c only cleans up or notifies after the real failure
		}
		sources := s[:i].sourcesOf(c)
		found = slices.Concat(found, Script{c}, sources)
		if works || (tests(c.Text) && (hasOwnSubject(c.Text) || len(sources) > 0)) {
			break
		}
	}
	return found
}

// endsInFailure reports whether s ends in a failed command that next handles, either on the same line or directly after the
// error message.
func (s Script) endsInFailure(next harness.TracedCommand) bool {
	for _, c := range slices.Backward(s) {
		switch sameLine := location.Parse(next.Place).IsWithin(c.Place); {
		case ignores(c.Text):
			return false
		case c.Failed && sameLine:
			return true
		case Works(c) && !sameLine:
			return !next.Failed && c.Failed && next.Output == "" && c.Output != ""
		}
	}
	return false
}

// sourcesOf returns the earlier program calls and prompts that produced the values of a command's variables.
func (s Script) sourcesOf(user harness.TracedCommand) (found Script) {
	if call := first(user.Text); call.Is(shellscan.Prints) && call.Output != shellscan.Piped {
		return nil
	}
	wanted := variablesIn(user.Text)
	for i, c := range slices.Backward(s) {
		at := setBy(c.Text, wanted)
		if at < 0 {
			continue
		}
		name := wanted[at]
		wanted = append(slices.DeleteFunc(wanted, func(other string) bool { return other == name }), variablesIn(c.Text)...)
		found = append(found, s[:i].failureReadBy(c)...)
		if Works(c) || (first(c.Text).Program == "local" && hasOtherInput(c.Text)) {
			found = append(found, c)
		}
	}
	return found
}

// failureReadBy returns the failed command whose exit status the next one saves, as rc=$? does, if there is one.
func (s Script) failureReadBy(next harness.TracedCommand) Script {
	if names := variablesIn(next.Text); !slices.Contains(names, "?") && !slices.Contains(names, "PIPESTATUS") {
		return nil
	}
	for _, c := range slices.Backward(s) {
		if c.Function {
			continue
		}
		if c.Failed && Works(c) {
			return Script{c}
		}
		break
	}
	return nil
}
