package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment.
	onlySettings = lazyregexp.New(`^(?:[ \t]*(?:(?:#|(?:export )?\w+=).*)?(?:\n|$))*$`)
	// envLine captures a name, the value up to its first blank, and the rest up to a comment.
	envLine = lazyregexp.New(`(?m)^[ \t]*(?:export[ \t]+)?(\w+)=(\S*)(.*?)(?:[ \t]#.*)?$`)
	// writtenForShell matches a value that begins with a flag or with the syntax of a shell, whose words are meant as it reads them.
	writtenForShell = lazyregexp.New("^(?:--|-\\w$|[(']|\"?(?:`|\\$[({]))")
	// afterOperator matches a dollar sign or an operator, with the word after it.
	afterOperator = lazyregexp.New("\\$\\w+|[;&|<>`][^;&|<>`$\"']+")
	// notAPassword matches a flag, an assignment, a path and an address.
	notAPassword = lazyregexp.New(`^-|^\w+=[^=]|[./:$"']`)
)

// maxShortParts limits the short parts that are remembered, because each takes a search of every output.
const maxShortParts = 100

// learnUnquotedValues remembers the parts of a value that a shell takes for a command, a file or a variable, and names in an error.
// A file for Docker Compose needs no quotes. In a file that may have commands, only a variable named like a secret counts.
func (m *Masker) learnUnquotedValues(f file) {
	isScript := strings.HasPrefix(f.text, "#!")
	hasSettings := envFile.MatchString(f.path) || (f.path != "" && !isScript && onlySettings.MatchString(f.text))
	for _, parts := range envLine.FindAllStringSubmatch(f.text, -1) {
		name, value := parts[1], parts[2]
		isSecret := m.kindOf(name) != none || meaningOf(name).isSecret
		if writtenForShell.MatchString(value) || (!hasSettings && (!isSecret || strings.HasPrefix(strings.TrimPrefix(value, `"`), "$"))) {
			continue
		}
		m.learnParts(partsAfterOperators(value, isSecret))
		if words := strings.Fields(parts[3]); hasSettings && !strings.Contains(value, `"`) && !isKnownProgram(words) {
			m.learnParts(slices.DeleteFunc(words, notAPassword.MatchString))
		}
	}
}

// partsAfterOperators returns the words that a shell splits off a value. One after a dollar sign is usually meant as a variable,
// unless it looks like a password or is inside one.
func partsAfterOperators(value string, isSecret bool) (parts []string) {
	unquoted, isQuoted := strings.CutPrefix(value, `"`)
	for _, at := range afterOperator.FindAllStringIndex(unquoted, -1) {
		before := unquoted[:at[0]]
		word := unquoted[at[0]+1 : at[1]]
		switch {
		case unquoted[at[0]] == '$':
			isInside := before != "" && !strings.ContainsAny(before[len(before)-1:], ":/=_.-")
			if LooksSecret(word) || (isSecret && isInside) {
				parts = append(parts, word)
			}
		case !isQuoted && !plainSetting.MatchString(word):
			parts = append(parts, word)
		}
	}
	return parts
}

func (m *Masker) learnParts(parts []string) {
	for _, part := range parts {
		if !allowlist.IsUsual(part) && (len(part) >= minLearned || len(m.short) < maxShortParts) {
			m.learnLiteral(part)
		}
	}
}
