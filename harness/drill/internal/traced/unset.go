package traced

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// EndedByUnset returns the variables that have ended a script because they were not set, and the place that read them.
// Either the shell refused to expand one, or a test of nothing but variables led to `exit`. In a function, and with the
// exit status 0, the last message must name the variable too, because such a test may only choose how to report.
func (s Script) EndedByUnset(failed bool) (names []string, place string) {
	last, message := s.Culprit(false)
	if names = strings.Fields(last.Unset); failed && !Tests(last.Text) && !Exits(last.Text) {
		return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(message, ": "+name+": ") }), last.Place
	}
	before := s.withoutMessages()
	if len(before) == 0 || !strings.Contains(last.Text, "exit") { // sh reports `test || exit` as one command
		return nil, ""
	}
	test := before[len(before)-1]
	before = before[:len(before)-1]
	if !Tests(test.Text) || before.endsInFailedWork() {
		return nil, ""
	}
	names = before.unsetBehind(test)
	if !failed || strings.Contains(test.Place, CalledFrom) {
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

// endsInFailedWork reports whether the last command failed, so that a variable could only override a refusal.
func (s Script) endsInFailedWork() bool {
	s = s.withoutMessages()
	return len(s) > 0 && s[len(s)-1].Failed && Works(s[len(s)-1])
}

var (
	otherInput = lazyregexp.New("\\$\\(|`|\\$\\{?[1-9#@*]")
	hasDefault = lazyregexp.New(`\$\{\w+:?[-=][^}]`)
	// checksLimit matches a test that compares a number with a limit.
	checksLimit = lazyregexp.New(` -(lt|le|gt|ge) | -(eq|ne) "?\$`)
)

// unsetBehind returns the unset variables that a test reads, also through assignments. It returns none if the test depends
// on a command, an argument, or a file or a limit for which the script has a default.
func (s Script) unsetBehind(test harness.TracedCommand) (names []string) {
	condition, _, _ := strings.Cut(test.Text, "] ||") // of sh
	readers, wanted := Script{{Text: condition, Unset: test.Unset}}, variablesIn(condition)
	for _, c := range slices.Backward(s) {
		if at := slices.IndexFunc(wanted, func(name string) bool { return sets(c.Text, name) }); at >= 0 && !Prints(c.Text) {
			readers, wanted = append(readers, c), append(slices.Delete(wanted, at, at+1), variablesIn(c.Text)...)
		}
	}
	defaultSuffices := ownSubject.MatchString(condition) || checksLimit.MatchString(condition)
	for _, c := range readers {
		isIndirect := strings.Contains(condition, "${!") // an argument or a command then gives only the variable's name
		if !isIndirect && (otherInput.MatchString(c.Text) || Asks(c.Text)) || defaultSuffices && hasDefault.MatchString(c.Text) {
			return nil
		}
		names = append(names, strings.Fields(c.Unset)...)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}
