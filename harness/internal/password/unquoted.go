package password

import (
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// beforeName matches the start of a line that assigns a variable.
const beforeName = `[ \t]*(?:(?:export|readonly|declare -x)(?:[ \t]+\w+)*?[ \t]+)?`

var (
	// envLine captures a name, and the rest of its line.
	envLine = lazyregexp.New(`^` + beforeName + `(\w+)=(.*)`)
	// assignedDefault captures the name and the value in : "${NAME:=VALUE}".
	assignedDefault = lazyregexp.New(`^\s*: "?\$\{(\w+):?=(.*)\}"?(?:\s+#.*|\s*)$`)
	// valueAndRest captures a value up to a comment or the next assignment, and then that assignment.
	valueAndRest = lazyregexp.New(`^((?:"(?:\\.|[^"\\])*"|'[^']*')?.*?)(?:[ \t]+#.*|(?:[;&]*\s|;|&&)[\s;&]*(` + beforeName + `[A-Za-z_]\w*=[^=].*)|\s*)$`)
	// quoted captures a text in double quotes. It matches one in single quotes too.
	quoted = lazyregexp.New(`"((?:\\.|[^"\\])*)"?|'[^']*'?`)
	// defaultValue captures the default in ${NAME:-VALUE}.
	defaultValue = lazyregexp.New(`\$\{\w+:?[-=]([^${}]*(?:\$\w[^${}]*)*)\}`)
	// shellExpansion matches a valid ${…}, and $(…) unless it has one word with a digit in its middle, which may be a part of a password.
	shellExpansion = lazyregexp.New(`\$\{[#!]?\w+(?:[-:/#%^,\[+=?@][^}]*)?\}|\$\((?:[^\d)]*\d*\)|[^)]*[^\w)][^)]*\)?)`)
	// expandedWord matches a variable, and a command in backquotes. Both work in double quotes too.
	expandedWord = lazyregexp.New("\\$\\w+|[$`][^\\s;&|<>`$\"']+")
	// afterOperator matches an expandedWord, and an operator or a blank with the word after it.
	afterOperator = lazyregexp.New(expandedWord.String() + "|[\\s;&|<>][^\\s;&|<>`$\"']+")
	// nextCommand matches an operator that is written as in a script.
	nextCommand = lazyregexp.New(`[ \t](?:&&?|\|\|?)[ \t]`)
	variableUse = lazyregexp.New(`\$\w+`)
	// endsWithText matches a text that does not end with a quote or a delimiter.
	endsWithText = lazyregexp.New(`[^":/@=,]$`)

	// hasPassword matches NAME:PASSWORD, also in a URL.
	hasPassword = lazyregexp.New(`^"?(?:\w+://[^/@:]*:[^/].*@|[\w."-]+:[^/])`)
	// evaluatesText matches a line that reads assignments from a command, as in `export $(cat .env)`.
	evaluatesText = lazyregexp.New(`\b(?:eval|export) +"?\$\(`)
	// hasNoAssignments matches the path of a file in which NAME=VALUE is a command of a task or is code, and never sourced.
	hasNoAssignments = lazyregexp.New(`\.(?:ya?ml|json|py|pl|rb)(?:\.j2)?$`)
)

// Limits on what is read of one line.
const (
	maxAssignments = 20
	maxWords       = 50 // of each value
)

// unassignedWord is a word in a value that a shell does not assign. It takes the word for a program, a file or a variable, and
// names it in an error. The author may have meant that, or may have left out the quotes, which systemd and `docker run` do not need.
type unassignedWord struct {
	text       string
	isVariable bool
	isSuspect  bool // it looks like a password, continues a secret, or is joined to its value by an operator
}

// learnUnquotedValues notes the unassigned words of a file. It masks at once those that are surely a part of a password.
func (m *Masker) learnUnquotedValues(f file) {
	if f.path == "" || document.MatchString(f.path) || hasNoAssignments.MatchString(f.path) || f.language == program {
		return
	}
	name := strings.TrimSuffix(path.Base(f.path), ".j2")
	m.unquoted.noteFile(name, f.text)
	for before, line := range strings.Split(f.text, "\n") {
		if words := m.unassignedIn(line); len(words) > 0 || (strings.Contains(line, "$(") && evaluatesText.MatchString(line)) {
			m.unquoted.add(unquotedLine{file: name, number: before + 1, text: line, words: words})
		}
	}
}

// unassignedIn returns the unassigned words of the assignments with which a line begins.
func (m *Masker) unassignedIn(line string) (words []unassignedWord) {
	for i := 0; i < maxAssignments && strings.Contains(line, "="); i++ {
		assignment := envLine.FindStringSubmatch(assignedDefault.ReplaceAllString(line, `$1="$2"`))
		if assignment == nil {
			break
		}
		parts := valueAndRest.FindStringSubmatch(assignment[2])
		words = append(words, m.unassignedWords(assignment[1], parts[1])...)
		line = parts[2]
	}
	return words
}

// unassignedWords returns those of one value.
func (m *Masker) unassignedWords(name, value string) (words []unassignedWord) {
	if strings.HasPrefix(value, "(") { // an array
		return nil
	}
	isForSecret := m.isForSecret(name, value)
	value = plainWords(value)
	if at := nextCommand.FindStringIndex(value); at != nil {
		value = value[:at[0]]
	}

	for _, at := range afterOperator.FindAllStringIndex(value, maxWords) {
		operator := value[at[0]]
		before := value[:at[0]]
		word := unassignedWord{text: value[at[0]+1 : at[1]], isVariable: operator == '$'}

		isInFirstWord := !strings.ContainsAny(before, " \t")
		isJoined := isInFirstWord && strings.IndexByte(";&|<>", operator) >= 0 && !strings.HasSuffix(before, "&")
		continuesText := endsWithText.MatchString(variableUse.ReplaceAllString(before, `"`)) || (before == "" && !word.isVariable)
		word.isSuspect = isJoined || LooksSecret(word.text) || (isForSecret && continuesText)
		words = append(words, word)

		isInsideWord := continuesText && (isJoined || word.isVariable) && !strings.ContainsAny(before[max(0, len(before)-1):], "-_.")
		if isForSecret && isInFirstWord && ((isInsideWord && !isVariableName(word.text)) || isMixedCaseSecret(word.text)) {
			m.learnUncommonPart(word.text)
		}
	}
	return words
}

// plainWords returns a value with quotes in the place of each shellExpansion, of each text in single quotes, and of the blanks and
// operators in double quotes.
func plainWords(value string) string {
	value = defaultValue.ReplaceAllString(value, `${1}`)
	value = shellExpansion.ReplaceAllString(value, `''`)
	value = strings.ReplaceAll(value, "$(", "$")
	return quoted.ReplaceAllStringFunc(value, func(text string) string {
		if text[0] == '\'' {
			return `""`
		}
		return strings.Map(func(r rune) rune {
			if strings.ContainsRune(" \t;&|<>'", r) {
				return '"'
			}
			return r
		}, text)
	})
}

// isForSecret reports whether a variable is named or used like a secret, or has a login.
func (m *Masker) isForSecret(name, value string) bool {
	isLogin := m.kindOf(name) == login || strings.Contains(value, "://")
	return m.kindOf(name) == whole || meaningOf(name).isSecret || (isLogin && hasPassword.MatchString(value))
}

// isMixedCaseSecret reports whether a word looks like a password and has both cases, unlike python311, S3 and Node_2.
func isMixedCaseSecret(word string) bool {
	return LooksSecret(word) && word != strings.ToLower(word) && word != strings.ToUpper(word) && !strings.Contains(word, "_")
}
