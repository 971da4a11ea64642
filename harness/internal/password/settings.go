package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// closedPart matches a character of a shell word, or a part of it whose quotes or parentheses close on its line.
const closedPart = `'[^']*'|"(?:\\.|[^"\\])*"|\((?:[^()]|\([^()]*\))*\)|\\.|[^\s;'"(\\]`

var (
	// settingLine matches a line of a shell file that assigns a variable, also in a comment.
	settingLine = lazyregexp.New(`(?:^|[;&|#{)]|\bthen|\belse)\s*(?:` + beforeValue + `|: "?\$\{\w+:?=)`)
	// wordOfLine matches a shell word. It captures the rest of the line if the word continues on the next one.
	wordOfLine = lazyregexp.New(`(?:` + closedPart + `)*(['"(\\].*)?`)
	// startsWithSection matches a systemd unit or an INI file, which no shell sources.
	startsWithSection = lazyregexp.New(`^(?:\s*[#;].*\n)*\s*\[\w+\]\s*\n`)
	// settingName captures the name in NAME=, NAME+=, NAME[INDEX]= and ${NAME:=VALUE} at the start of a word.
	settingName = lazyregexp.New(`^[^\w-]*(\w+)(?:\[[^=\[]*\])?[+:]?=`)
	// urlHost captures the scheme and the host of a URL.
	urlHost      = lazyregexp.New(`^(https?|s3)://(?:[^/@]*@)?([\w.-]+)`)
	printedField = lazyregexp.New(`[^\s;]+`)
	valueWord    = lazyregexp.New(`\w+`)
)

// fileSettings has the assignments in the user's files. An output may show one without any prompt, as with `set -v` or `env`.
// Programs quote a value in different ways, so it is recognised by its words. No parser is used, because a shell also prints a file
// that has a syntax error.
type fileSettings struct {
	variables    map[string]bool
	words        map[settingWord]bool
	hasMoreLines map[settingWord]bool // by the firstWords of the value
}

// settingWord is a word on the first line of a variable's value.
type settingWord struct{ variable, word string }

// learnSettings notes the assignments in a file.
func (m *Masker) learnSettings(text string) {
	if !strings.Contains(text, "=") || startsWithSection.MatchString(text) {
		return
	}
	for line := range strings.SplitSeq(text, "\n") {
		if !strings.Contains(line, "=") || !settingLine.MatchString(line) {
			continue
		}
		isComment := false
		for _, word := range wordOfLine.FindAllStringSubmatch(line, -1) {
			isComment = isComment || strings.HasPrefix(word[0], "#")
			if name := settingName.FindStringSubmatch(word[0]); name != nil {
				m.learnSettingValue(name[1], word[0][len(name[0]):], word[1] != "" && !isComment)
			}
		}
	}
}

// learnSettingValue adds a variable to the vocabulary, and the path or the server that its value names. Any other value may be a
// secret.
func (m *Masker) learnSettingValue(variable, written string, continues bool) {
	firstLine, _, hasEscapedBreak := strings.Cut(written, `\n`) // see echoFilter.apply
	continues = continues || hasEscapedBreak
	value := strings.Trim(firstLine, `'"}`)
	if strings.Trim(value, "=") != "" { // otherwise it may be the last line of base64
		m.vocabulary.Add(variable)
	}
	if url := urlHost.FindStringSubmatch(value); url != nil {
		m.vocabulary.Add(url[1:]...)
	}

	switch {
	case continues:
	case isOrdinary(value), isCommandPhrase(value):
		return
	case affectsEvaluation(value):
		m.vocabulary.Add(value)
		return
	}
	m.settings.add(variable, firstLine, continues)
}

func (s *fileSettings) add(variable, firstLine string, continues bool) {
	if s.variables == nil {
		*s = fileSettings{variables: map[string]bool{}, words: map[settingWord]bool{}, hasMoreLines: map[settingWord]bool{}}
	}
	s.variables[variable] = true
	for _, word := range valueWord.FindAllString(firstLine, -1) {
		s.words[settingWord{variable, word}] = true
	}
	if continues {
		s.hasMoreLines[settingWord{variable, firstWords(firstLine)}] = true
	}
}

// firstWords returns enough words of a line to tell it from a message that begins alike.
func firstWords(line string) string {
	const count = 3
	return strings.Join(valueWord.FindAllString(line, count), " ")
}

// find returns the fields of a line that have a word of a value, after its variable's name. It also reports whether one of these
// values has more lines.
func (s *fileSettings) find(line string) (fields []span, hasMoreLines bool) {
	if len(s.variables) == 0 || !strings.Contains(line, "=") {
		return nil, false
	}
	variable := ""
	for _, at := range printedField.FindAllStringIndex(line, -1) {
		field := span{start: at[0], end: at[1]}
		if name := settingName.FindStringSubmatch(line[field.start:field.end]); name != nil && s.variables[name[1]] {
			variable = name[1]
			field.start += len(name[0])
			hasMoreLines = hasMoreLines || s.hasMoreLines[settingWord{variable, firstWords(line[field.start:])}]
		}

		isOfValue := func(word string) bool { return s.words[settingWord{variable, word}] }
		if slices.ContainsFunc(valueWord.FindAllString(line[field.start:field.end], -1), isOfValue) {
			fields = append(fields, field)
		}
	}
	return fields, hasMoreLines
}

// maskSettings keeps only the vocabulary in the values of the fileSettings that a line shows. It also reports whether one of them
// has more lines.
func (m *Masker) maskSettings(line string) (_ string, hasMoreLines bool) {
	fields, hasMoreLines := m.settings.find(line)
	if len(fields) == 0 {
		return line, hasMoreLines
	}
	line = m.replaceSpans(line, nil) // a known password may have several fields
	fields, _ = m.settings.find(line)

	var masked strings.Builder
	done := 0
	for _, f := range fields {
		masked.WriteString(line[done:f.start] + m.keepVocabulary(line[f.start:f.end]))
		done = f.end
	}
	return masked.String() + line[done:], hasMoreLines
}
