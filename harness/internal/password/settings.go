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
	// lineWithQuotes matches a line, with the next ones as long as a quote is open or a backslash continues it.
	lineWithQuotes  = lazyregexp.New(`^(?:(?:^|[ \t])#.*|'[^']*'|"(?:\\(?s:.)|[^"\\])*"|\\(?s:.)|.)*`)
	commentOrString = lazyregexp.New(`(?:^|\s)#.*|'[^']*'|"[^"]*"`)
	// startsWithSection matches a systemd unit or an INI file, which no shell sources.
	startsWithSection = lazyregexp.New(`^(?:\s*[#;].*\n)*\s*\[\w+\]\s*\n`)
	// settingName captures the name in NAME=, NAME+=, NAME[INDEX]= and ${NAME:=VALUE}.
	settingName = lazyregexp.New(`(\w+)(?:\[[^=\[\n]*\])?[+:]?=`)
	// assignedVariable is like settingName, but does not match within a word of a value.
	assignedVariable = lazyregexp.New(`(?:^|[\s;|({"']|&&)` + settingName.String())
	// plainSetting captures the name, and the first word of the value, at the start of a line. The last line of base64 does not match.
	plainSetting = lazyregexp.New(`^\s*(?:export )?(\w+)=["']?([^\s"'=][^\s"']*)`)
	// urlHost captures the scheme and the host of a URL.
	urlHost = lazyregexp.New(`\b(https?|s3)://(?:[^\s/@]*@)?([\w.-]+)`)
	// printedField matches a part of a value that is masked as a whole.
	printedField = lazyregexp.New(`[^\s;:,="'/]+`)
	valueWord    = lazyregexp.New(`\d+(?:-\d+){2,}|[\pL\pN_]+`)
	shortNumber  = lazyregexp.New(`^\d{1,5}$`)
)

// fileSettings has the assignments in the user's files. An output may show one without any prompt, as with `set -v` or `env`.
// Programs quote a value in different ways, so it is recognised by its words. No parser is used, because a shell also prints a file
// that has a syntax error.
type fileSettings struct {
	assigned  map[string]bool // all variables
	computed  map[string]bool // those with a value that the files do not show
	variables map[string]bool // their values have words
	words     map[string]bool // of all values, except for the usual words of messages

	errorLines errorLines
}

// learnSettings notes the assignments in a file.
func (m *Masker) learnSettings(text string) {
	if !strings.Contains(text, "=") || startsWithSection.MatchString(text) {
		return
	}
	for text != "" {
		line, _, _ := strings.Cut(text, "\n")
		if strings.Contains(line, "=") && settingLine.MatchString(line) {
			line = wholeSetting(text)
			m.keepNamesOf(line)
			m.settings.noteAssigned(line)
			m.settings.add(line)
			m.settings.errorLines.note(line)
		}
		text = strings.TrimPrefix(text[len(line):], "\n")
	}
}

// wholeSetting returns the lines of the assignment with which a text begins.
func wholeSetting(text string) string {
	end := len(lineWithQuotes.FindString(text))
	if !strings.Contains(text[:end], "=(") && !strings.Contains(text[:end], "=$(") {
		return text[:end]
	}

	depth := func(lines string) int {
		code := commentOrString.ReplaceAllString(lines, "")
		return strings.Count(code, "(") - strings.Count(code, ")")
	}
	for open := depth(text[:end]); open > 0 && end < len(text); {
		next, _, _ := strings.Cut(text[end+1:], "\n")
		open += depth(next)
		end += len("\n") + len(next)
	}
	return text[:end]
}

// keepNamesOf adds the variable of an assignment to the vocabulary, and the path or the servers that it names.
func (m *Masker) keepNamesOf(assignment string) {
	if parts := plainSetting.FindStringSubmatch(assignment); parts != nil {
		m.vocabulary.Add(parts[1])
		if affectsEvaluation(parts[2]) && !isOrdinary(parts[2]) {
			m.vocabulary.Add(parts[2])
		}
	}
	firstLine, _, _ := strings.Cut(assignment, "\n")
	for _, url := range urlHost.FindAllStringSubmatch(firstLine, -1) {
		m.vocabulary.Add(url[1:]...)
	}
}

func (s *fileSettings) noteAssigned(line string) {
	if s.assigned == nil {
		s.assigned = map[string]bool{}
		s.computed = map[string]bool{}
	}
	isComputed := strings.ContainsAny(line, "$`") || strings.Contains(line, "{{")
	for _, assignment := range assignedVariable.FindAllStringSubmatch(line, -1) {
		s.assigned[assignment[1]] = true
		if isComputed {
			s.computed[assignment[1]] = true
		}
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
		s.variables = map[string]bool{}
		s.words = map[string]bool{}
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
	isOfValue := func(word string) bool { return m.settings.words[word] }
	var fields []span
	for _, at := range printedField.FindAllStringIndex(text, -1) {
		field := text[at[0]:at[1]]
		if slices.ContainsFunc(valueWord.FindAllString(field, -1), isOfValue) && !m.vocabulary.Has(field) {
			fields = append(fields, span{start: at[0], end: at[1]})
		}
	}
	return m.replaceSpans(text, fields)
}
