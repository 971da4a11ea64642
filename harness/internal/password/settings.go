package password

import (
	"iter"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// settingLine matches a line of a shell file that assigns a variable, also in a comment.
	settingLine = lazyregexp.New(`(?:^|[;&|#]|\bthen|\belse)\s*(?:` + beforeValue + `|: "?\$\{\w+:?=)`)
	// continuedWord matches a line that ends within a word.
	continuedWord = lazyregexp.New(`\S\\$`)
	// startsWithSection matches a systemd unit or an INI file, which no shell sources.
	startsWithSection = lazyregexp.New(`^(?:\s*[#;].*\n)*\s*\[\w+\]\s*\n`)
	// settingName captures the name in NAME=, NAME+=, NAME[INDEX]= and ${NAME:=VALUE} at the start of a field.
	settingName = lazyregexp.New(`^[^\w-]*(\w+)(?:\[[^=\[]*\])?[+:]?=`)
	// urlHost captures the scheme and the host of a URL.
	urlHost   = lazyregexp.New(`^(\w+://)(?:[^/@]*@)?([\w.-]+)`)
	blankFree = lazyregexp.New(`[^\s;]+`)
	valueWord = lazyregexp.New(`\w+`)
)

// fileSettings has the assignments in the user's files. An output may show one without any prompt, as with `set -v` or `env`. Programs
// quote a value in different ways, so it is recognised by its words. No parser is used, because a shell also prints a file that has
// a syntax error.
type fileSettings struct {
	words        map[settingWord]bool
	hasMoreLines map[string]bool // by variable
}

// settingWord is a word on the first line of a variable's value.
type settingWord struct{ variable, word string }

// valueField is a part of a line without blanks that follows NAME=.
type valueField struct {
	variable   string
	start, end int
	isFirst    bool // it follows the equals sign, and may be empty
}

// valueFields returns the fields of a line from its first assignment on. Each belongs to the last variable before it.
func valueFields(line string) iter.Seq[valueField] {
	return func(yield func(valueField) bool) {
		variable := ""
		for _, at := range blankFree.FindAllStringIndex(line, -1) {
			f := valueField{variable: variable, start: at[0], end: at[1]}
			if name := settingName.FindStringSubmatch(line[f.start:f.end]); name != nil {
				variable = name[1]
				f = valueField{variable: variable, start: f.start + len(name[0]), end: f.end, isFirst: true}
			}
			if variable != "" && !yield(f) {
				return
			}
		}
	}
}

// learnSettings notes the assignments in a file.
func (m *Masker) learnSettings(text string) {
	if !strings.Contains(text, "=") || startsWithSection.MatchString(text) {
		return
	}
	if m.settings.words == nil {
		m.settings = fileSettings{words: map[settingWord]bool{}, hasMoreLines: map[string]bool{}}
	}

	for line := range strings.SplitSeq(text, "\n") {
		if !strings.Contains(line, "=") || !settingLine.MatchString(line) {
			continue
		}
		last := ""
		for f := range valueFields(line) {
			last = f.variable
			value := line[f.start:f.end]
			for _, word := range valueWord.FindAllString(value, -1) {
				m.settings.words[settingWord{f.variable, word}] = true
			}
			if strings.Contains(value, `\n`) { // see echoFilter.apply
				m.settings.hasMoreLines[f.variable] = true
			}
			if f.isFirst && strings.Trim(value, "=") != "" { // base64 may end with = or ==
				m.keepNames(f.variable, strings.Trim(value, `'"}`))
			}
		}
		if endsWithinValue(line) {
			m.settings.hasMoreLines[last] = true
		}
	}
}

// endsWithinValue reports whether a value may continue after a line that is not a comment.
func endsWithinValue(line string) bool {
	hasOpenQuote := strings.Count(line, "'")%2 == 1 || strings.Count(line, `"`)%2 == 1
	hasOpenArray := strings.Contains(line, "=(") && !strings.Contains(line, ")")
	isComment := strings.HasPrefix(strings.TrimSpace(line), "#")
	return !isComment && (hasOpenQuote || hasOpenArray || continuedWord.MatchString(line))
}

// keepNames adds a variable to the vocabulary, and the path or the server that its value names.
func (m *Masker) keepNames(variable, value string) {
	m.vocabulary.Add(variable)
	if url := urlHost.FindStringSubmatch(value); url != nil {
		m.vocabulary.Add(url[1:]...)
	} else if affectsEvaluation(value) && !isOrdinary(value) {
		m.vocabulary.Add(value)
	}
}

// maskSettings keeps only the vocabulary in those fields of a line that have a word of their variable's value. It also reports
// whether the line ends with the first line of a value that has more.
func (m *Masker) maskSettings(line string) (_ string, hasMoreLines bool) {
	if len(m.settings.words)+len(m.settings.hasMoreLines) == 0 || !strings.Contains(line, "=") {
		return line, false
	}
	var masked strings.Builder
	done := 0
	for f := range valueFields(line) {
		words := valueWord.FindAllString(line[f.start:f.end], -1)
		known := 0
		for _, word := range words {
			if m.settings.words[settingWord{f.variable, word}] {
				known++
			}
		}

		if f.isFirst {
			hasMoreLines = m.settings.hasMoreLines[f.variable]
		}
		hasMoreLines = hasMoreLines && known == len(words)
		if known > 0 {
			masked.WriteString(line[done:f.start] + m.keepVocabulary(line[f.start:f.end]))
			done = f.end
		}
	}
	return masked.String() + line[done:], hasMoreLines
}
