package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment.
	onlySettings = lazyregexp.New(`^(?:[ \t]*(?:(?:#|(?:export )?\w+=).*)?(?:\n|$))*$`)
	// envLine captures a name, and its value up to a comment.
	envLine = lazyregexp.New(`(?m)^[ \t]*(?:(?:export|readonly|declare -x)[ \t]+)?(\w+)=(.*?)(?:[ \t]#.*)?$`)
	// writtenForShell matches a value that begins with a flag or with the syntax of a shell, whose words are meant as it reads them.
	writtenForShell = lazyregexp.New("^(?:--|[(']|\"?(?:`|\\$[({]))")
	// afterOperator matches a dollar sign, an operator or a blank, with the word after it.
	afterOperator = lazyregexp.New("\\$\\w+|[\\s;&|<>`][^\\s;&|<>`$\"']+")
	// hasPassword matches NAME:PASSWORD, also in a URL.
	hasPassword = lazyregexp.New(`^"?(?:\w+://[^/@:]*:[^/].*@|[\w.-]+:[^/])`)
	anotherName = lazyregexp.New(`^\w+=(?:[^=]|$)`)
)

// maxShortParts limits the short parts that are remembered, because each takes a search of every output.
const maxShortParts = 100

// learnUnquotedValues remembers the parts of a password that a shell takes for a command, a file or a variable, and names in an
// error. A file for Docker Compose needs no quotes.
//
// Such a word may also be a program or a variable that the drill must report as missing. So it counts only if it looks like a
// password, or if a file of settings assigns it to a variable for a secret.
func (m *Masker) learnUnquotedValues(f file) {
	if f.path == "" || document.MatchString(f.path) {
		return
	}
	hasSettings := envFile.MatchString(f.path) || (!strings.HasPrefix(f.text, "#!") && onlySettings.MatchString(f.text))
	for _, parts := range envLine.FindAllStringSubmatch(f.text, -1) {
		name, value := parts[1], parts[2]
		if writtenForShell.MatchString(value) {
			continue
		}
		if !hasSettings { // a command may follow
			value, _, _ = strings.Cut(value, " ")
		}

		isSecret := hasSettings && m.isForSecret(name, value)
		for _, word := range m.wordsSplitOff(name, value) {
			fits := len(word) >= minLearned || len(m.short) < maxShortParts
			if (isSecret || looksLikePassword(word)) && fits && !allowlist.IsUsual(word) {
				m.learnLiteral(word)
			}
		}
	}
}

// looksLikePassword is LooksSecret for a part of a URL too.
func looksLikePassword(word string) bool {
	beforeHost, _, _ := strings.Cut(word, "@")
	return LooksSecret(word) || LooksSecret(beforeHost)
}

// isForSecret reports whether a variable is named or used like a secret, or has a login with a password.
func (m *Masker) isForSecret(name, value string) bool {
	meaning := meaningOf(name)
	isLogin := m.kindOf(name) == login || strings.Contains(value, "://")
	return m.kindOf(name) == whole || meaning.isSecret || meaning.isKey || (isLogin && hasPassword.MatchString(value))
}

// wordsSplitOff returns the words of a value that a shell does not assign as they are, except for other assignments and for variables
// in their usual places.
func (m *Masker) wordsSplitOff(name, value string) (words []string) {
	unquoted, isQuoted := strings.CutPrefix(value, `"`)
	for _, at := range afterOperator.FindAllStringIndex(unquoted, -1) {
		word := unquoted[at[0]+1 : at[1]]
		isVariable := unquoted[at[0]] == '$'
		switch {
		case !isVariable && (isQuoted || anotherName.MatchString(word)):
		case isVariable && at[0] == 0 && (!m.isForSecret(name, value) || !LooksSecret(word)):
		case isVariable && at[0] > 0 && strings.ContainsAny(unquoted[at[0]-1:at[0]], ":/@="):
		default:
			words = append(words, word)
		}
	}
	return words
}
