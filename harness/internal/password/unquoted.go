package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// beforeName matches the start of a line that assigns a variable.
const beforeName = `[ \t]*(?:(?:export|readonly|declare -x)(?:[ \t]+\w+)*?[ \t]+)?`

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// iniFile matches more than startsWithSection does: the first section may have punctuation, as in [program:etcd], or a comment.
	iniFile = lazyregexp.New(`^(?:\s*[#;].*\n)*\s*\[\w[^\]\n]*\]`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment, or are `set -a` or `umask`.
	onlySettings = lazyregexp.New(`^(?:(?:[ \t]*(?:set [-+](?:a|o allexport)|umask \d+)?[ \t]*(?:#.*)?|` + beforeName + `\w+=.*)(?:\n|$))*$`)
	// envLine captures a name, and the rest of its line.
	envLine = lazyregexp.New(`^` + beforeName + `(\w+)=(.*)`)
	// valueAndRest captures a value up to a comment or the next assignment, and then that assignment.
	valueAndRest = lazyregexp.New(`^((?:"(?:\\.|[^"\\])*"|'[^']*')?.*?)(?:[ \t]+#.*|(?:[;&]*\s|;|&&)[\s;&]*(` + beforeName + `[A-Za-z_]\w*=[^=].*)|\s*)$`)
	// writtenForShell matches a value that begins with a flag or with the syntax of a shell, whose words are meant as it reads them.
	writtenForShell = lazyregexp.New("^(?:--\\S* |-\\w |[(']|\"?(?:`|\\$\\()|\\$\\w+ )")
	// afterOperator matches a dollar sign, an operator or a blank, with the word after it. After a dollar sign, that is the name of a
	// variable if there is one.
	afterOperator = lazyregexp.New("\\$\\w+|[$\\s;&|<>`][^\\s;&|<>`$\"']+")
	// hasPassword matches NAME:PASSWORD, also in a URL.
	hasPassword = lazyregexp.New(`^"?(?:\w+://[^/@:]*:[^/].*@|[\w."-]+:[^/])`)
	// hasCredential matches the value of an Authorization header, and a connection string with a password.
	hasCredential = lazyregexp.New(`^(?:Bearer|Basic)[ \t]+\S+$|(?:^|[\s;.])(?i:password|pwd)=[^\s$]`)
	// generatorAlphabet matches a text that has only the characters of common password generators.
	generatorAlphabet = lazyregexp.New(`^[A-Za-z\d!@#$%^&*+-]+$`)
	variableUse       = lazyregexp.New(`\$\w+`)
	// startsLikePassword matches a value that has letters in both cases and then a digit, before any variable or slash.
	startsLikePassword = lazyregexp.New(`^[^$/]*(?:[A-Z][^$/]*[a-z]|[a-z][^$/]*[A-Z])[^$/]*\d`)
	// assignedDefault captures the name and the value in : "${NAME:=VALUE}".
	assignedDefault = lazyregexp.New(`^\s*: "?\$\{(\w+):?=(.*)\}"?(?:\s+#.*|\s*)$`)
	// startsWithPath matches the usual forms of a key's path.
	startsWithPath = lazyregexp.New(`^"?(?:(?:~|\.\.?|\$\w+)?/|[a-z\d._-]+(?:/[a-z\d._-]+)+(?:[\s;"]|$)|[\w./-]+\.(?:pem|key|crt)(?:[\s;"]|$))`)
	// plainVariableName matches a name in capitals, or in lower case with an underscore, whose words have digits only near their ends.
	plainVariableName = lazyregexp.New(`^(?:[A-Z]+\d*[A-Z]?(?:_[A-Z]*\d*[A-Z]?)*|[a-z]+\d*(?:_[a-z]+\d*)+)$`)
	// compoundName matches a name in any case whose words, which may be numbers, are joined by underscores.
	compoundName = lazyregexp.New(`^[A-Za-z]+\d*(?:_[A-Za-z]*\d*)+$`)
	// doubleQuoted captures the text in double quotes.
	doubleQuoted = lazyregexp.New(`^"((?:\\.|[^"\\])*)`)
	// shellExpansion matches a valid ${…}, and $(…) unless it has one word with a digit in its middle, which may be a part of a password.
	shellExpansion = lazyregexp.New(`\$\{[#!]?\w+(?:[-:/#%^,\[+=?@][^}]*)?\}|\$\((?:[^\d)]*\d*\)|[^)]*[^\w)][^)]*\)?)`)
	// defaultValue captures the default in ${NAME:-VALUE}.
	defaultValue = lazyregexp.New(`\$\{\w+:?[-=]([^${}]*(?:\$\w[^${}]*)*)\}`)
	anotherName  = lazyregexp.New(`^[A-Za-z_]\w*=(?:[^=]|$)`)
)

const (
	maxAssignments = 20  // that are read on one line
	maxShortParts  = 100 // that are remembered, because each takes a search of every output
)

// learnUnquotedValues remembers the parts of a password that a shell takes for a command, a file or a variable, and names in an
// error. A file for Docker Compose needs no quotes.
func (m *Masker) learnUnquotedValues(f file) {
	if f.path == "" || document.MatchString(f.path) {
		return
	}
	hasSettings := isSettingsFile(f)
	for before, line := range strings.Split(f.text, "\n") {
		line = assignedDefault.ReplaceAllString(line, `$1="$2"`)
		for i := 0; i < maxAssignments && strings.Contains(line, "="); i++ {
			var words []string
			words, line = m.learnUnquotedValue(line, hasSettings)
			if hasSettings {
				m.noteDoubtful(f.path, before+1, words)
			}
		}
	}
}

// isSettingsFile reports whether a file is meant to assign variables, and not to run programs.
func isSettingsFile(f file) bool {
	isConf := strings.HasSuffix(f.path, ".conf") && !iniFile.MatchString(f.text)
	return envFile.MatchString(f.path) || (!strings.HasPrefix(f.text, "#!") && (isConf || onlySettings.MatchString(f.text)))
}

// learnUnquotedValue learns from the assignment at the start of a line. It returns the words that are or may be parts of its value,
// and the line from its next assignment on.
func (m *Masker) learnUnquotedValue(line string, inSettings bool) (words []string, rest string) {
	assignment := envLine.FindStringSubmatch(line)
	if assignment == nil {
		return nil, ""
	}
	name := assignment[1]
	parts := valueAndRest.FindStringSubmatch(assignment[2])
	written, rest := parts[1], parts[2]
	if writtenForShell.MatchString(written) {
		return nil, rest
	}

	v := unquotedValue{text: written}
	v.isForKey = meaningOf(name).isKey && !startsWithPath.MatchString(written)
	v.inSettings = inSettings && !shellExpansion.MatchString(written)
	if quoted := doubleQuoted.FindStringSubmatch(written); quoted != nil {
		v.text = quoted[1]
		v.inDoubleQuotes = true
	}
	v.text = defaultValue.ReplaceAllString(v.text, `${1}""`)
	v.text = shellExpansion.ReplaceAllString(v.text, `""`)
	v.text = strings.ReplaceAll(v.text, "$(", "$")
	v.isGenerated = v.inSettings && looksGenerated(v.text)
	v.isForSecret = v.isGenerated || m.isForSecret(name, v.text)
	sure, doubtful := v.partsOfPassword()
	m.learnParts(sure...)
	return append(sure, doubtful...), rest
}

func (m *Masker) learnParts(words ...string) {
	for word := range strings.SplitSeq(strings.Join(words, mask), mask) { // a word with the mask in it would not be learned
		if !allowlist.IsUsual(word) && (len(word) >= minLearned || len(m.short) < maxShortParts) {
			m.learnLiteral(word)
		}
	}
}

// looksGenerated reports whether a value is like a generated password, and unlike a name with variables.
func looksGenerated(value string) bool {
	literal := variableUse.ReplaceAllString(value, "")
	hasBothCases := literal != strings.ToLower(literal) && literal != strings.ToUpper(literal)
	isMixed := strings.ContainsAny(literal, "!#^&") || (hasBothCases && strings.ContainsAny(literal, "0123456789"))
	return isMixed && generatorAlphabet.MatchString(value) && !strings.Contains(value, "&&")
}

// isForSecret reports whether a variable is named or used like a secret, or has a login or a token.
func (m *Masker) isForSecret(name, value string) bool {
	isLogin := m.kindOf(name) == login || strings.Contains(value, "://")
	return m.kindOf(name) == whole || meaningOf(name).isSecret || (isLogin && hasPassword.MatchString(value)) ||
		hasCredential.MatchString(value)
}

// unquotedValue is a value that does not begin with a single quote. Its text has "" in the place of each
// shellExpansion, after its default if it has one.
type unquotedValue struct {
	text           string
	inDoubleQuotes bool
	isGenerated    bool // it is inSettings, and looks like a generated password
	isForSecret    bool // it isGenerated, or its variable is for a secret
	isForKey       bool // the variable is named like a key, and the value is no path
	inSettings     bool // its file has settings (see isSettingsFile), and it has no shellExpansion
}

// partsOfPassword returns the words that a shell does not assign as they are. The variable's name or the word's form shows that
// the first are parts of a password. The doubtful ones may be a program or a variable too.
func (v unquotedValue) partsOfPassword() (sure, doubtful []string) {
	hasLoneAmpersand := !strings.Contains(v.text, "&&") && !strings.Contains(v.text, ">&")
	for _, at := range afterOperator.FindAllStringIndex(v.text, -1) {
		operator := v.text[at[0]]
		word := v.text[at[0]+1 : at[1]]
		beforeHost, _, _ := strings.Cut(word, "@")
		isBlank := operator == ' ' || operator == '\t'

		var isPart bool
		mayBePart := true
		switch {
		case operator == '$', operator == '`':
			isPart, mayBePart = v.isPartOfExpansion(at[0], word)
		case anotherName.MatchString(word), v.inDoubleQuotes:
			mayBePart = false
		case isBlank && v.inSettings:
			isPart = v.isForSecret || v.isForKey || isMixedCaseSecret(word) || isLongRandom(word)
		case isBlank:
			isPart = isLongRandom(word) || (v.isForSecret && (isMixedCaseSecret(word) || (at[0] == 0 && LooksSecret(word))))
		case operator == '&' && hasLoneAmpersand: // a script has a blank after a background job
			isPart = true
		default:
			isPart = v.isForSecret || (v.isForKey && v.inSettings) || LooksSecret(beforeHost)
		}
		if isPart {
			sure = append(sure, word)
		} else if mayBePart {
			doubtful = append(doubtful, word)
		}
		if isBlank && !v.inSettings && !v.inDoubleQuotes { // the arguments of a command follow
			break
		}
	}
	return sure, doubtful
}

// isMixedCaseSecret reports whether a word looks like a password and has a capital, unlike python311.
func isMixedCaseSecret(word string) bool { return LooksSecret(word) && word != strings.ToLower(word) }

// isPartOfExpansion reports whether the word after a dollar sign or a backquote at an offset is a part of a password, or may be.
func (v unquotedValue) isPartOfExpansion(offset int, word string) (is, mayBe bool) {
	follows := func(characters string) bool {
		return offset == 0 || strings.ContainsAny(v.text[offset-1:offset], characters)
	}
	beginsPart := follows(`:/@=, "`)
	beginsWord := beginsPart || follows("-_.")
	isConstant := strings.Contains(word, "_") && word == strings.ToUpper(word)
	isInsideWord := !beginsWord && !isConstant && !strings.HasPrefix(v.text, "$")
	switch {
	case v.isForSecret && isInsideWord:
		return true, true
	case plainVariableName.MatchString(word), beginsWord && compoundName.MatchString(word):
		return false, false
	case beginsPart, beginsWord && !v.inSettings: // the usual places of a variable
		// A generated password may contain @. In user@$host, the variable's name rarely looks like a password.
		followsAt := offset > 0 && follows("@")
		return v.isGenerated || (v.isForSecret && LooksSecret(word)), isLongRandom(word) || (followsAt && isMixedCaseSecret(word))
	}
	return v.isForSecret || LooksSecret(word), isInsideWord || startsLikePassword.MatchString(v.text)
}
