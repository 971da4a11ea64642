package password

import (
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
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
	// nextCommand matches the commands after an operator that is written as in a script.
	nextCommand = lazyregexp.New(`[ \t](?:&&|\|\|)[ \t].*`)
	variableUse = lazyregexp.New(`\$\w+`)
	// endsWithText matches a text that does not end with a quote or a delimiter.
	endsWithText = lazyregexp.New(`[^":/@=,]$`)
	// anyAssignment matches the start of an assignment anywhere in a line, even with a name that a shell rejects.
	anyAssignment = lazyregexp.New(`(?:^|[\s;&|(){"'])\w[\w.-]*(?:\[[^=]*\])?[+:]?=`)
	// expansionInWord matches a ${…} or $(…) of one word that directly follows a letter or a digit, as a password may have it.
	expansionInWord = lazyregexp.New(`[[:alnum:]]\$[({]\w+[)}]`)
	// wholeVariable captures a variable in capitals that begins a value or a part of a path.
	wholeVariable = lazyregexp.New(`[=/]"?\$([A-Z]+)\b`)
	// functionStart matches the first line of a function that has several.
	functionStart = lazyregexp.New(`^(?:function +[\w:-]+(?: *\(\))?|[\w:-]+ *\(\))\s*[{(]?\s*(?:#.*)?$`)

	// hasPassword matches NAME:PASSWORD, also in a URL.
	hasPassword = lazyregexp.New(`^"?(?:\w+://[^/@:]*:[^/].*@|[\w."-]+:[^/])`)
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

// unquotedLine is a line that has an assignment.
type unquotedLine struct {
	file         *fileUse
	number       int // 0 if it is unknown
	text         string
	words        []unassignedWord
	isInFunction bool
}

func (l *unquotedLine) isSetting() bool { return l.file.mayBeSourced() && !l.isInFunction }

func (l *unquotedLine) hasAsCode(word string) bool { return strings.Contains(codeIn(l.text), word) }

// codeIn returns the parts of a line where a value cannot be: the text before its assignment, each shellExpansion, the nextCommand,
// and each wholeVariable with a common name.
func codeIn(line string) string {
	at := anyAssignment.FindStringIndex(line)
	if at == nil {
		return line
	}
	value, _, _ := strings.Cut(line[at[0]:], " #")
	value = expansionInWord.ReplaceAllString(defaultValue.ReplaceAllString(value, ""), "")
	code := append(shellExpansion.FindAllString(value, -1), line[:at[0]], nextCommand.FindString(value))
	for _, variable := range wholeVariable.FindAllStringSubmatch(value, -1) {
		if allowlist.IsUsual(variable[1]) {
			code = append(code, variable[1])
		}
	}
	return strings.Join(code, "\n")
}

// maxSettingsFile is a size in bytes. A larger file is treated as data unless it is a shell script.
const maxSettingsFile = 64 << 10

// learnUnquotedValues notes the assignments of a file. It masks at once the words that are surely a part of a password.
func (m *Masker) learnUnquotedValues(f file) {
	if f.path == "" || document.MatchString(f.path) {
		return
	}
	m.unquoted.noteSourceCommands(f.text)
	if hasNoAssignments.MatchString(f.path) || f.language == program {
		return
	}

	use := m.unquoted.noteFile(path.Base(f.path), f.text)
	hasCode := f.language == shell || len(f.text) <= maxSettingsFile
	isInFunction := false
	isContinued := false // the value of the line before may go on
	for before, text := range strings.Split(f.text, "\n") {
		if text == "" || isComment(text) {
			continue
		}
		if !strings.ContainsAny(text[:1], " \t{") { // the body of a function is indented
			isInFunction = (strings.Contains(text, "()") || strings.HasPrefix(text, "function")) && functionStart.MatchString(text)
		}
		assigns := strings.Contains(text, "=") && anyAssignment.MatchString(text)
		if assigns {
			text = strings.Clone(text) // it must not keep all of the file in memory
			if !use.hasOnlySettings {
				m.unquoted.scripts.note(text)
			}
			words := m.unassignedIn(text, use.hasOnlySettings)
			m.unquoted.add(&unquotedLine{file: use, number: before + 1, text: text, words: words, isInFunction: isInFunction})
		}

		switch {
		case !hasCode:
		case isInFunction || !use.mayBeSourced():
			m.unquoted.code.Add(text)
		case assigns:
			m.unquoted.code.Add(codeIn(text))
		case !use.hasOnlySettings && !isContinued:
			m.unquoted.code.Add(text)
		}
		isContinued = (assigns || isContinued) && strings.ContainsAny(text[len(text)-1:], `,\`)
	}
}

// unassignedIn returns the unassigned words of the assignments with which a line begins.
func (m *Masker) unassignedIn(line string, inSettings bool) (words []unassignedWord) {
	for i := 0; i < maxAssignments && strings.Contains(line, "="); i++ {
		assignment := envLine.FindStringSubmatch(assignedDefault.ReplaceAllString(line, `$1="$2"`))
		if assignment == nil {
			break
		}
		parts := valueAndRest.FindStringSubmatch(assignment[2])
		words = append(words, m.unassignedWords(assignment[1], parts[1], inSettings)...)
		line = parts[2]
	}
	return words
}

// unassignedWords returns the unassigned words in one value.
func (m *Masker) unassignedWords(name, value string, inSettings bool) (words []unassignedWord) {
	if strings.HasPrefix(value, "(") { // an array
		return nil
	}
	isForSecret := m.isForSecret(name, value)
	value = nextCommand.ReplaceAllString(plainWords(value), "")

	for _, at := range afterOperator.FindAllStringIndex(value, maxWords) {
		operator := value[at[0]]
		before := value[:at[0]]
		word := unassignedWord{text: value[at[0]+1 : at[1]], isVariable: operator == '$'}

		firstWord, _, isInLaterWord := strings.Cut(before, " ")
		isInFirstWord := !isInLaterWord
		isJoined := isInFirstWord && strings.IndexByte(";&|<>", operator) >= 0 && !strings.HasSuffix(before, "&")
		continuesText := endsWithText.MatchString(variableUse.ReplaceAllString(firstWord, `"`)) || (firstWord == "" && !word.isVariable)
		word.isSuspect = isJoined || LooksSecret(word.text) || (isForSecret && continuesText)
		words = append(words, word)

		isInsideWord := continuesText && (isJoined || word.isVariable) && !strings.ContainsAny(before[max(0, len(before)-1):], "-_.")
		continuesSecret := isForSecret && isInFirstWord && ((isInsideWord && !isVariableName(word.text)) || isMixedCaseSecret(word.text))
		isStrayToken := inSettings && !word.isVariable && !strings.HasPrefix(value, "-") && (isMixedCaseSecret(word.text) || isToken(word.text))
		if continuesSecret || isStrayToken {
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
