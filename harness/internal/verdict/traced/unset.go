package traced

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// EndedByUnset returns the unset variables that made a script exit, and the location that read them. Either the shell refused
// to expand a variable, or a test that involves only variables led to `exit`. If that test is in a function, or the exit status
// is 0, the last message must also name the variable, because the test might only select how to report a result.
func (s Script) EndedByUnset(failed bool) (names []string, place string) {
	last, message := s.Culprit(false)
	names = strings.Fields(last.Unset)
	if failed && !tests(last.Text) && !Exits(last.Text) {
		return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(message, ": "+name+": ") }), last.Place
	}
	before := s.withoutMessages()
	exits := has(last.Text, func(c shellscan.Call) bool { return c.Program == "exit" }) // sh reports `test || exit` as one command
	if len(before) == 0 || !exits {
		return nil, ""
	}
	test := before[len(before)-1]
	before = before[:len(before)-1]
	if !tests(test.Text) || before.endsInFailedWork() {
		return nil, ""
	}
	names = before.unsetBehind(test)
	if !failed || len(location.Parse(test.Place).Callers()) > 0 {
		names = slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(message, name) })
	}
	return names, test.Place
}

// withoutMessages returns a script up to its last command that neither prints nor exits.
func (s Script) withoutMessages() Script {
	for i, c := range slices.Backward(s) {
		if !c.Function && !Prints(c.Text) && !Exits(c.Text) {
			return s[:i+1]
		}
	}
	return nil
}

// endsInFailedWork reports whether the last command before any messages did real work and failed. A variable that is tested
// next, such as FORCE, could only have overridden that failure.
func (s Script) endsInFailedWork() bool {
	s = s.withoutMessages()
	return len(s) > 0 && s[len(s)-1].Failed && Works(s[len(s)-1])
}

// unsetBehind returns the unset variables that a test reads, directly or through assignments. It returns nil if the test also
// depends on a command or an argument, or if it checks a file or a limit for which the script has a default.
func (s Script) unsetBehind(test harness.TracedCommand) (names []string) {
	condition := conditionOf(test.Text)
	readers := Script{{Text: condition, Unset: test.Unset}}
	wanted := variablesIn(condition)
	for _, c := range slices.Backward(s) {
		if at := setBy(c.Text, wanted); at >= 0 {
			readers = append(readers, c)
			wanted = append(slices.Delete(wanted, at, at+1), variablesIn(c.Text)...)
		}
	}
	defaultSuffices := hasOwnSubject(condition) || has(condition, checksLimit)
	// With indirect expansion, an argument or a command supplies only the variable's name.
	isIndirect := slices.ContainsFunc(shellscan.Variables(condition), func(v shellscan.Variable) bool { return v.Indirect })
	for _, c := range readers {
		hasDefault := slices.ContainsFunc(shellscan.Variables(c.Text), func(v shellscan.Variable) bool { return v.HasDefault })
		if (!isIndirect && (hasOtherInput(c.Text) || Asks(c.Text))) || (defaultSuffices && hasDefault) {
			return nil
		}
		names = append(names, strings.Fields(c.Unset)...)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// conditionOf returns the tests of a command, without the commands that sh reports with them.
func conditionOf(command string) string {
	var condition []string
	for _, c := range shellscan.Calls(command) {
		if c.Is(shellscan.Tests) {
			condition = append(condition, c.Text)
		}
	}
	return cmp.Or(strings.Join(condition, "\n"), command)
}

// checksLimit reports whether a test compares a number with a limit, or with another variable.
func checksLimit(test shellscan.Call) bool {
	return test.ComparesNumbers() || slices.ContainsFunc(shellscan.Values(test.Args, "-eq", "-ne"), func(other string) bool { return variablesIn(other) != nil })
}
