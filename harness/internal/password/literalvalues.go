package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// shellString matches a text in single or in double quotes.
const shellString = `(?:'[^']*'|"(?:\\(?s:.)|[^"\\])*")`

var (
	// nameBeforeValue captures the name in NAME=, NAME+=, NAME[INDEX]= and ${NAME:=VALUE}, but not in a flag.
	nameBeforeValue = lazyregexp.New(`(?:^|[^\w-])(\w+)(?:\[[^=\[\n]*\])?[+:]?=`)
	// writtenValue matches a value in quotes, an array up to the end of its line, or a word.
	writtenValue = lazyregexp.New(`^(?:\$?` + shellString + `(?:` + shellString + `|\\.|\$\w+)*|\([^)\n]*\)?|[^\s;"']*)`)
	// hasOpenValue matches the first line of an array or of a quoted assignment that has more lines.
	hasOpenValue = lazyregexp.New(`^\s*(?:` + beforeValue + `\([^)]*|(?:export "|: "\$\{)[^"]*)$`)
	// sectionHeader matches a line of a systemd unit or of an INI file, which no shell sources.
	sectionHeader = lazyregexp.New(`(?m)^\[\w+\]$`)
	// urlHost captures the scheme and the host of a URL.
	urlHost   = lazyregexp.New(`^(\w+://)(?:[^/@]*@)?([\w.-]+)`)
	valueWord = lazyregexp.New(`\w+`)
)

// A value is recognised by the first words of its first line. Programs quote it in different ways, but they change no word.
const (
	maxKeyWords = 3
	maxKeyBytes = 200
)

// literalValues are the assignments in the user's files whose values may be secrets. An output may have one without any prompt, as
// with `set -v` or `env`. A key is the variable's name and the first words of its value.
type literalValues map[string]extent

// extent says how far a value may reach beyond its first line.
type extent struct {
	isOpen bool // it has more lines
	lines  int  // how many of them are known
}

// learnSettings notes the assignments in a file. It uses no parser, because a shell prints a file with a syntax error too.
func (m *Masker) learnSettings(text string) {
	if !strings.Contains(text, "=") || sectionHeader.MatchString(text) {
		return
	}
	lineStart := 0
	for line := range strings.Lines(text) {
		isOpen := hasOpenValue.MatchString(line)
		valueEnd := 0
		for _, at := range nameBeforeValue.FindAllStringSubmatchIndex(line, -1) {
			if at[2] < valueEnd { // it is a part of the value before it
				continue
			}
			name := line[at[2]:at[3]]
			written := writtenValue.FindString(text[lineStart+at[1]:])
			valueEnd = at[1] + len(written)
			isBase64 := strings.Trim(written, "=") == ""
			if !isBase64 && (at[2] == 0 || name == strings.ToUpper(name)) { // any other name may be a part of a secret
				m.vocabulary().Learn(name)
			}
			m.learnWrittenValue(name, written, isOpen)
		}
		lineStart += len(line)
	}
}

// learnWrittenValue adds a path or a server to the vocabulary, and any value that may be a secret to the literalValues.
func (m *Masker) learnWrittenValue(name, written string, isOpen bool) {
	lines := strings.Split(strings.ReplaceAll(written, `\n`, "\n"), "\n") // as in echoFilter.apply
	isOpen = isOpen || len(lines) > 1
	value := strings.Trim(written, `'"}`)
	if url := urlHost.FindStringSubmatch(value); url != nil {
		m.vocabulary().Learn(url[1:]...)
	}
	switch {
	case strings.HasPrefix(value, "$("), !isOpen && isOrdinary(value):
		return
	case !isOpen && affectsEvaluation(value):
		m.vocabulary().Learn(value)
		return
	}

	if m.literals == nil {
		m.literals = literalValues{}
	}
	key := literalKey(name, firstWords(lines[0]))
	other := m.literals[key]
	m.literals[key] = extent{lines: max(other.lines, len(lines)-1), isOpen: other.isOpen || isOpen}
}

func firstWords(value string) []string {
	return valueWord.FindAllString(value[:min(len(value), maxKeyBytes)], maxKeyWords)
}

func literalKey(name string, words []string) string { return name + "=" + strings.Join(words, " ") }

// find returns where the first of the values begins in a line, or -1, and the extent of the last one.
func (l literalValues) find(line string) (offset int, last extent) {
	offset = -1
	if len(l) == 0 || !strings.Contains(line, "=") {
		return offset, last
	}
	for _, at := range nameBeforeValue.FindAllStringSubmatchIndex(line, -1) {
		e, ok := l.lookUp(line[at[2]:at[3]], firstWords(line[at[1]:]))
		if !ok {
			continue
		}
		if offset < 0 {
			offset = at[1]
		}
		last = e
	}
	return offset, last
}

// lookUp finds a value by the words that follow its name. Not all of them may belong to it.
func (l literalValues) lookUp(name string, words []string) (e extent, ok bool) {
	for {
		e, ok = l[literalKey(name, words)]
		if ok || len(words) <= 1 {
			return e, ok
		}
		words = words[:len(words)-1]
	}
}
