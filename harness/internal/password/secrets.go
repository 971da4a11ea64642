package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// nameValue matches the name of a file or an object.
	nameValue = lazyregexp.New(`^([a-z]{2}[a-z\d_.:-]*|\$\{?\w+\}?|)/[a-z$%{/]|^[a-z]{3,}/|\.[a-z][a-z\d]{1,5}$`)

	// inOptions matches the text before a value in a list of options, as mount(8) takes it. nextOption ends that value.
	inOptions  = lazyregexp.New(`(,|-o +["']?)\w+=$`)
	nextOption = lazyregexp.New(`,[a-z]\w+(=|,|$)`)
)

// replaceable returns the secrets that can be replaced without breaking the file.
func (f file) replaceable(secrets []span) []span {
	return slices.DeleteFunc(secrets, func(s span) bool { return !f.mayReplace(s) })
}

// secrets returns the spans of a file that their context marks as secrets. They may overlap. Those in unsure may also be
// text that the file needs. Both Redact and Masker rely on it.
func (f file) secrets() (sure, unsure []span) {
	arguments := f.passwordArguments()
	unambiguous := map[int]bool{} // keyed by start offset
	for _, s := range (search{file: f, arguments: arguments, accepts: namesSecret, skipsAmbiguous: true}).all() {
		unambiguous[s.start] = unambiguous[s.start] || s.kind == whole
	}
	sure, unsure = f.inURLs()
	for _, s := range f.named(arguments) {
		if mayBeFile(f.value(s)) || f.mayBeOwner(s) || (isPlainName(f.value(s)) && !unambiguous[s.start]) {
			unsure = append(unsure, s)
		} else {
			sure = append(sure, s)
		}
	}
	for _, s := range f.possibleArguments(argumentRules) {
		_, end := word(f.text, len(strings.TrimRight(f.text[:s.start], `"'`)), "") // in quotes it may have blanks
		unsure = append(unsure, span{s.start, max(s.end, end), whole})
	}
	return sure, unsure
}

// named returns the values whose names indicate a secret, plus the given password arguments. Where either refers to a variable,
// it also returns that variable's value.
func (f file) named(arguments []span) []span {
	spans := search{file: f, arguments: arguments, accepts: namesSecret}.all()
	for _, s := range (search{file: f, accepts: namesKey}).all() {
		if isToken(f.value(s)) {
			spans = append(spans, s)
		}
	}
	for i, s := range spans {
		if next := nextOption.FindStringIndex(f.value(s)); next != nil && inOptions.MatchString(f.before(s)) {
			spans[i].end = s.start + next[0]
		}
	}
	return spans
}

// isToken reports whether a value is long and random, and does not look like a file or object name.
func isToken(value string) bool {
	return isLongRandom(value) && !nameValue.MatchString(value) && !strings.ContainsAny(value, "$ ")
}
