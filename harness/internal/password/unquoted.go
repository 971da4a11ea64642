package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// beforeName matches the start of a line that assigns a variable.
const beforeName = `[ \t]*(?:(?:export|readonly|declare -x)[ \t]+)?`

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment.
	onlySettings = lazyregexp.New(`^(?:(?:[ \t]*(?:#.*)?|` + beforeName + `\w+=.*)(?:\n|$))*$`)
	// envLine captures a name, and its value up to a comment.
	envLine = lazyregexp.New(`(?m)^` + beforeName + `(\w+)=(.*?)(?:[ \t]#.*)?$`)
	// writtenForShell matches a value that begins with a flag or with the syntax of a shell, whose words are meant as it reads them.
	writtenForShell = lazyregexp.New("^(?:--|-\\w |[(']|\"?(?:`|\\$[({])|\\$\\w+ )")
	// afterOperator matches a dollar sign, an operator or a blank, with the word after it.
	afterOperator = lazyregexp.New("\\$\\w+|[\\s;&|<>`][^\\s;&|<>`$\"']+")
	// hasPassword matches NAME:PASSWORD, also in a URL.
	hasPassword = lazyregexp.New(`^"?(?:\w+://[^/@:]*:[^/].*@|[\w.-]+:[^/])`)
	hasScheme   = lazyregexp.New(`^(?:Bearer|Basic) `)
	// conventionalName matches a variable's name in capitals, or in lower case with an underscore.
	conventionalName = lazyregexp.New(`^(?:[A-Z]+\d*[A-Z]?(?:_[A-Z]+\d*[A-Z]?)*|[a-z]+\d*(?:_[a-z]+\d*)+)$`)
	anotherName      = lazyregexp.New(`^\w+=(?:[^=]|$)`)
)

// maxShortParts limits the short parts that are remembered, because each takes a search of every output.
const maxShortParts = 100

// learnUnquotedValues remembers the parts of a password that a shell takes for a command, a file or a variable, and names in an
// error. A file for Docker Compose needs no quotes.
func (m *Masker) learnUnquotedValues(f file) {
	if f.path == "" || document.MatchString(f.path) {
		return
	}
	hasSettings := envFile.MatchString(f.path) || (!strings.HasPrefix(f.text, "#!") && onlySettings.MatchString(f.text))
	for _, parts := range envLine.FindAllStringSubmatch(f.text, -1) {
		if writtenForShell.MatchString(parts[2]) {
			continue
		}
		v := unquotedValue{isForSecret: m.isForSecret(parts[1], parts[2]), isKey: meaningOf(parts[1]).isKey, inSettings: hasSettings}
		v.text, v.inDoubleQuotes = strings.CutPrefix(parts[2], `"`)
		v.text, _, _ = strings.Cut(v.text, "$(")
		if v.inDoubleQuotes {
			v.text, _, _ = strings.Cut(v.text, `"`)
		}
		for _, word := range v.partsOfPassword() {
			if !allowlist.IsUsual(word) && (len(word) >= minLearned || len(m.short) < maxShortParts) {
				m.learnLiteral(word)
			}
		}
	}
}

// isForSecret reports whether a variable is named or used like a secret, or has a login or a token.
func (m *Masker) isForSecret(name, value string) bool {
	isLogin := m.kindOf(name) == login || strings.Contains(value, "://")
	return m.kindOf(name) == whole || meaningOf(name).isSecret || (isLogin && hasPassword.MatchString(value)) ||
		hasScheme.MatchString(value)
}

// unquotedValue is a value that does not begin with a single quote, up to its closing double quote or its first $(.
type unquotedValue struct {
	text           string
	inDoubleQuotes bool
	isForSecret    bool
	isKey          bool // see meaning
	inSettings     bool // its file is named like .env or has no commands
}

// partsOfPassword returns the words that a shell does not assign as they are. Such a word may also be a program or a variable that
// a drill must report as missing, so the variable's name or the word's form must show that it is a part of a password.
func (v unquotedValue) partsOfPassword() (words []string) {
	for _, at := range afterOperator.FindAllStringIndex(v.text, -1) {
		operator := v.text[at[0]]
		word := v.text[at[0]+1 : at[1]]
		beforeHost, _, _ := strings.Cut(word, "@")
		isBlank := operator == ' ' || operator == '\t'

		var isPart bool
		switch {
		case operator == '$', operator == '`':
			isPart = v.isPartOfExpansion(at[0], word)
		case anotherName.MatchString(word), v.inDoubleQuotes:
		case isBlank && v.inSettings:
			isUnlikeProgram := LooksSecret(word) && word != strings.ToLower(word)
			isPart = v.isForSecret || v.isKey || isUnlikeProgram || isLongRandom(word)
		case isBlank:
			isPart = isLongRandom(word) || (at[0] == 0 && v.isForSecret && LooksSecret(word))
		default:
			isPart = v.isForSecret || (v.isKey && v.inSettings) || LooksSecret(beforeHost)
		}
		if isPart {
			words = append(words, word)
		}
		if isBlank && !v.inSettings && !v.inDoubleQuotes { // the arguments of a command follow
			break
		}
	}
	return words
}

// isPartOfExpansion reports whether the word after a dollar sign or a backquote at an offset is a part of a password.
func (v unquotedValue) isPartOfExpansion(offset int, word string) bool {
	beforeExpansion := ":/@= " // where a variable or a command is usual
	if !v.inSettings {
		beforeExpansion += "-_."
	}
	switch {
	case conventionalName.MatchString(word):
		return false
	case offset == 0, strings.ContainsAny(v.text[offset-1:offset], beforeExpansion):
		return v.isForSecret && LooksSecret(word)
	}
	return v.isForSecret || LooksSecret(word)
}
