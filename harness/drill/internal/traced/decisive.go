package traced

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// Decisive returns the commands that led a script to its last one: that one, the tests and messages before it, the command
// that these are about, and the commands that set their variables.
func (s Script) Decisive() (found Script) {
	if len(s) == 0 {
		return nil
	}
	last := s[len(s)-1]
	for i, c := range slices.Backward(s) {
		if ignores.MatchString(c.Text) {
			break
		}
		works := Works(c) && !probes.MatchString(c.Text)
		if works && exits.MatchString(last.Text) && s[:i].endsInFailure(c) {
			continue // it cleans up or notifies
		}
		sources := s[:i].sourcesOf(c)
		found = slices.Concat(found, Script{c}, sources)
		if works || tests.MatchString(c.Text) && (ownSubject.MatchString(c.Text) || len(sources) > 0) {
			break
		}
	}
	return found
}

// endsInFailure reports whether the next command handles a failure: on the failed command's line, or directly after an error.
func (s Script) endsInFailure(next harness.TracedCommand) bool {
	for _, c := range slices.Backward(s) {
		switch sameLine := IsWithin(next.Place, c.Place); {
		case ignores.MatchString(c.Text):
			return false
		case c.Failed && sameLine:
			return true
		case Works(c) && !sameLine:
			return !next.Failed && c.Failed && next.Output == "" && c.Output != ""
		}
	}
	return false
}

// sourcesOf returns the programs and questions from which a command has its variables.
func (s Script) sourcesOf(user harness.TracedCommand) (found Script) {
	if prints.MatchString(user.Text) && !strings.Contains(user.Text, "|") {
		return nil
	}
	wanted := variablesIn(user.Text)
	for _, c := range slices.Backward(s) {
		at := slices.IndexFunc(wanted, func(name string) bool { return sets(c.Text, name) })
		if at < 0 {
			continue
		}
		name := wanted[at]
		wanted = append(slices.DeleteFunc(wanted, func(other string) bool { return other == name }), variablesIn(c.Text)...)
		if Works(c) || strings.HasPrefix(c.Text, "local ") && ownSubject.MatchString(c.Text) {
			found = append(found, c)
		}
	}
	return found
}

var variable = lazyregexp.New(`\$\{?#?([A-Za-z_]\w*)`)

func variablesIn(text string) (names []string) {
	for _, m := range variable.FindAllStringSubmatch(text, -1) {
		names = append(names, m[1])
	}
	return names
}

func sets(command, name string) bool {
	if question.MatchString(command) || strings.HasPrefix(command, "read ") {
		return name == "REPLY" || slices.Contains(strings.Fields(command), name)
	}
	return strings.Contains(" "+command, " "+name+"=")
}
