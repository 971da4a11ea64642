package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// settingLine matches a line of a shell file that assigns a variable, also in a comment.
	settingLine = lazyregexp.New(`(?:^|[;&|#{)]|\b(?:then|else|do) )\s*(?:` + beforeValue + `|: "?\$\{\w+:?=)`)
	// wholeSetting matches a line, with the next ones as long as a quote or a parenthesis is open.
	wholeSetting = lazyregexp.New(`^(?:(?:^|[ \t])#.*|'[^']*'|"(?:\\(?s:.)|[^"\\])*"|\((?:"[^"]*"|[^()])*\)|\\(?s:.)|.)*`)
	// startsWithSection matches a systemd unit or an INI file, which no shell sources.
	startsWithSection = lazyregexp.New(`^(?:\s*[#;].*\n)*\s*\[\w+\]\s*\n`)
	// settingName captures the name in NAME=, NAME+=, NAME[INDEX]= and ${NAME:=VALUE}.
	settingName = lazyregexp.New(`(\w+)(?:\[[^=\[\n]*\])?[+:]?=`)
	// plainSetting captures the name and the value of a line that only assigns one word. The last line of base64 does not match.
	plainSetting = lazyregexp.New(`^\s*(?:export )?(\w+)=["']?([^\s"'=][^\s"']*)`)
	// urlHost captures the scheme and the host of a URL.
	urlHost      = lazyregexp.New(`\b(https?|s3)://(?:[^\s/@]*@)?([\w.-]+)`)
	printedField = lazyregexp.New(`[^\s;]+`)
	valueWord    = lazyregexp.New(`[\pL\pN_]+`)
	shortNumber  = lazyregexp.New(`^\d{1,5}$`)

	envFile = lazyregexp.New(`(?:^|[/.])env(?:\.\w+)?$`)
	// unquotedRest captures what follows the first word of a value without quotes. A shell runs it as a command.
	unquotedRest = lazyregexp.New("(?m)^(?:export )?\\w+=[^\\s\"'`(;&|]*[ \\t;&|]+([^\"'`#\\n]+)")
)

// fileSettings has the assignments in the user's files. An output may show one without any prompt, as with `set -v` or `env`.
// Programs quote a value in different ways, so it is recognised by its words. No parser is used, because a shell also prints a file
// that has a syntax error.
type fileSettings struct {
	variables map[string]bool // their values have words
	words     map[string]bool // of all values, except for the usual words of messages
}

// learnSettings notes the assignments in a file.
func (m *Masker) learnSettings(text string) {
	if !strings.Contains(text, "=") || startsWithSection.MatchString(text) {
		return
	}
	for text != "" {
		line, _, _ := strings.Cut(text, "\n")
		if strings.Contains(line, "=") && settingLine.MatchString(line) {
			line = wholeSetting.FindString(text)
			m.keepNamesOf(line)
			m.settings.add(line)
		}
		text = strings.TrimPrefix(text[len(line):], "\n")
	}
}

// keepNamesOf adds the variable of an assignment to the vocabulary, and the path or the servers that it names.
func (m *Masker) keepNamesOf(assignment string) {
	if parts := plainSetting.FindStringSubmatch(assignment); parts != nil {
		m.vocabulary.Add(parts[1])
		if affectsEvaluation(parts[2]) && !isOrdinary(parts[2]) {
			m.vocabulary.Add(parts[2])
		}
	}
	for _, url := range urlHost.FindAllStringSubmatch(assignment, -1) {
		m.vocabulary.Add(url[1:]...)
	}
}

// add notes the variables of a wholeSetting, and the words that follow the first one.
func (s *fileSettings) add(line string) {
	names := settingName.FindAllStringSubmatchIndex(line, -1)
	if len(names) == 0 {
		return
	}
	values := strings.ReplaceAll(line[names[0][1]:], `\n`, " ") // see echoFilter.apply
	words := slices.DeleteFunc(valueWord.FindAllString(values, -1), func(word string) bool {
		return len(word) == 1 || shortNumber.MatchString(word) || allowlist.IsUsual(word)
	})
	if len(words) == 0 {
		return
	}

	if s.variables == nil {
		*s = fileSettings{variables: map[string]bool{}, words: map[string]bool{}}
	}
	for _, at := range names {
		s.variables[line[at[2]:at[3]]] = true
	}
	for _, word := range words {
		s.words[word] = true
	}
}

// valueIn returns where the value of one of the variables begins in a line, or -1.
func (s *fileSettings) valueIn(line string) int {
	if len(s.variables) > 0 && strings.Contains(line, "=") {
		for _, at := range settingName.FindAllStringSubmatchIndex(line, -1) {
			if s.variables[line[at[2]:at[3]]] {
				return at[1]
			}
		}
	}
	return -1
}

// maskSettings masks each field of a text that has a word of the fileSettings, unless it is in the vocabulary.
func (m *Masker) maskSettings(text string) string {
	var fields []span
	for _, at := range printedField.FindAllStringIndex(text, -1) {
		field := text[at[0]:at[1]]
		hasWord := slices.ContainsFunc(valueWord.FindAllString(field, -1), func(word string) bool { return m.settings.words[word] })
		if !hasWord || m.keepVocabulary(field) == field {
			continue
		}
		if name := plainSetting.FindStringSubmatchIndex(field); name != nil && m.keepVocabulary(field[:name[3]]) != mask {
			at[0] += name[3] + len("=")
		}
		fields = append(fields, span{start: at[0], end: at[1]})
	}
	return m.replaceSpans(text, fields)
}

// learnUnquotedValues remembers the parts of the values in an .env file that a shell would run. Docker Compose needs no quotes.
func (m *Masker) learnUnquotedValues(f file) {
	if !envFile.MatchString(f.path) {
		return
	}
	for _, rest := range unquotedRest.FindAllStringSubmatch(f.text, -1) {
		words := strings.FieldsFunc(rest[1], func(r rune) bool { return strings.ContainsRune(" \t;&|", r) })
		if isKnownProgram(words) {
			continue
		}
		for _, word := range words {
			if !allowlist.IsUsual(word) && !plainSetting.MatchString(word) {
				m.learnLiteral(word)
			}
		}
	}
}
