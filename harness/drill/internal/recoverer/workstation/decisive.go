package workstation

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/lack"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	probes   = lazyregexp.New(`^(! )?(command -[vV]|type|hash|which) `)
	ignores  = lazyregexp.New(`(^|\|\| )(true|:)$`)
	tests    = lazyregexp.New(`^(! )?(\[|test |case )`)
	looks    = lazyregexp.New(` -[defrsx] |\$\([^(]|\$\{?[1-9#]`) // a test with a subject of its own
	variable = lazyregexp.New(`\$\{?#?([A-Za-z_]\w*)`)
	// toolError matches the way in which programs, unlike runbooks, word an error.
	toolError = lazyregexp.New(`^(([a-z/][\w./-]*|[\w.]*Error): |Job for |Failed to )`)
	// followsUp matches programs that complain after the program that feeds them.
	followsUp = lazyregexp.New(`^(scp|rsync|curl|jq|tar|gzip): `)
)

// decisive returns the commands that led a script to its last one: that one, the tests and messages before it, the command
// that these are about, and the commands that set their variables.
func (r recent) decisive() (found recent) {
	if len(r) == 0 {
		return nil
	}
	last := r[len(r)-1]
	for i, c := range slices.Backward(r) {
		if ignores.MatchString(c.event.text) {
			break
		}
		works := c.event.works() && !probes.MatchString(c.event.text)
		if works && exits.MatchString(last.event.text) && r[:i].endsInFailure(c) {
			continue // it cleans up or notifies
		}
		sources := r[:i].sourcesOf(c)
		found = slices.Concat(found, recent{c}, sources)
		if works || tests.MatchString(c.event.text) && (looks.MatchString(c.event.text) || len(sources) > 0) {
			break
		}
	}
	return found
}

// endsInFailure reports whether the next command handles a failure: on the failed command's line, or directly after an error.
func (r recent) endsInFailure(next ran) bool {
	for _, c := range slices.Backward(r) {
		switch sameLine := isWithin(next.event.place, c.event.place); {
		case ignores.MatchString(c.event.text):
			return false
		case c.failed && sameLine:
			return true
		case c.event.works() && !sameLine:
			return !next.failed && c.failed && next.output() == "" && c.output() != ""
		}
	}
	return false
}

// sourcesOf returns the programs and questions from which a command has its variables.
func (r recent) sourcesOf(user ran) (found recent) {
	if prints.MatchString(user.event.text) && !strings.Contains(user.event.text, "|") {
		return nil
	}
	wanted := variablesIn(user.event.text)
	for _, c := range slices.Backward(r) {
		at := slices.IndexFunc(wanted, c.event.sets)
		if at < 0 {
			continue
		}
		name := wanted[at]
		wanted = append(slices.DeleteFunc(wanted, func(other string) bool { return other == name }), variablesIn(c.event.text)...)
		if c.event.works() || strings.HasPrefix(c.event.text, "local ") && looks.MatchString(c.event.text) {
			found = append(found, c)
		}
	}
	return found
}

func variablesIn(text string) (names []string) {
	for _, m := range variable.FindAllStringSubmatch(text, -1) {
		names = append(names, m[1])
	}
	return names
}

func (e event) sets(name string) bool {
	if question.MatchString(e.text) || strings.HasPrefix(e.text, "read ") {
		return name == "REPLY" || slices.Contains(strings.Fields(e.text), name)
	}
	return strings.Contains(" "+e.text, " "+name+"=")
}

// isWithin reports whether a place is a line, or in a function that this line calls.
func isWithin(place, line string) bool {
	return line != "" && strings.Contains(calledFrom+placeOf(place)+",", calledFrom+placeOf(line)+",")
}

// isNamedIn reports whether a text has the name of the missing thing.
func (s sighting) isNamedIn(text string) bool { return strings.Contains(text, path.Base(s.Lack.Name)) }

// missed reports whether a command, and no other one on its line, has missed something.
func (r recent) missed(c ran, s sighting) bool {
	if c.event.function || !isWithin(s.line, c.event.place) {
		return false
	}
	return s.isNamedIn(c.event.text) || !slices.ContainsFunc(r, func(other ran) bool {
		return other.event.place == c.event.place && !prints.MatchString(other.event.text) && s.isNamedIn(other.event.text)
	})
}

// explains reports whether a command that missed something has failed for that reason. It may be a whole script, as behind
// ssh, which went on and failed later.
func (s sighting) explains(command, output string) bool {
	if lazyregexp.New(regexp.QuoteMeta(path.Base(s.Lack.Name)) + `[^;\n]*\|\| *(true|:)`).MatchString(command) {
		return false
	}
	if s.isNamedIn(command) && !strings.ContainsAny(command, ";\n") {
		return true
	}
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		if l, _ := lack.In(line); s.isNamedIn(line) || l.Name == s.Lack.Name {
			return true
		}
		if toolError.MatchString(line) && !followsUp.MatchString(line) {
			return false
		}
	}
	return true
}

// failedFor reports whether a script has failed because something was missing.
func (r recent) failedFor(s sighting) bool {
	return slices.ContainsFunc(r.decisive(), func(c ran) bool { return r.missed(c, s) && s.explains(c.event.text, c.output()) })
}
