package password

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// candidate is a value that a rule has matched. If the rule has no kind, its name decides whether it is a secret.
type candidate struct {
	span             // for a word, only the start is known
	name      string // "" if the rule has a kind
	nameStart int
}

// candidates are the matches of all rules in a text.
type candidates struct{ words, enclosed, settings []candidate }

func (f file) findCandidates() candidates {
	all := candidates{words: f.match(rules...), enclosed: f.match(enclosed...), settings: f.match(settings...)}
	if f.language == data {
		lines := slices.DeleteFunc(f.match(lineSetting), func(c candidate) bool { return hasCommand.MatchString(f.value(c.span)) })
		all.settings = append(all.settings, lines...)
	}
	return all
}

func (f file) match(rules ...rule) (found []candidate) {
	for _, r := range rules {
		for _, match := range r.matches(f.text) {
			c := candidate{span: span{match[len(match)-2], match[len(match)-1], r.kind}}
			if r.kind == none {
				c.name = f.text[match[2]:match[3]]
				c.nameStart = match[2]
			}
			found = append(found, c)
		}
	}
	return found
}

// search selects the secrets among the candidates of a file.
type search struct {
	file           file
	arguments      []span             // the passwords among the arguments of programs
	moreWords      []candidate        // in addition to the file's
	accepts        func(meaning) bool // selects more names than those of passwords; may be nil
	skipsAmbiguous bool

	variables map[string]kind // those that the file uses as a secret; set by values
}

// all returns the result of values, and the settings with a secret.
func (s search) all() []span {
	spans := s.values()
	for _, c := range s.file.candidates().settings {
		if k := s.kindOf(c.name); k != none {
			spans = append(spans, s.file.settingValue(c, k))
		}
	}
	return spans
}

// values returns the secrets among the words and the enclosed values. It repeats the search whenever a secret refers to a new
// variable, because the variable is assigned before the use that reveals its purpose.
func (s *search) values() []span {
	s.variables = map[string]kind{}
	for {
		before := maps.Clone(s.variables)
		spans := append(s.once(), s.arguments...)
		for _, found := range spans {
			if name, _ := variableIn(s.file.value(found)); name != "" && len(s.variables) < maxVariables {
				s.variables[name] = max(found.kind, s.variables[name])
			}
		}
		if maps.Equal(before, s.variables) {
			return spans
		}
	}
}

// once is like values, but follows no variable.
func (s *search) once() (spans []span) {
	text := s.file.text
	for _, c := range slices.Concat(s.file.candidates().words, s.moreWords) {
		open := ""
		if c.name != "" {
			c.kind = max(s.kindOf(c.name), s.kindByUse(strings.TrimPrefix(c.name, "-e"))) // Ansible's -eNAME=VALUE
			if c.kind != none && text[c.nameStart+len(c.name)] == '=' {
				open = quoteBefore(text[:c.nameStart], c.name)
			}
		}
		if found, ok := passwordAt(text, c.end, open, c.kind); ok {
			spans = append(spans, found)
		}
	}

	for _, c := range s.file.candidates().enclosed {
		if c.name != "" {
			c.kind = s.kindOf(c.name)
		}
		if c.kind == whole {
			spans = append(spans, c.span)
		} else if found, ok := passwordAt(text[:c.end], c.start, "", c.kind); ok {
			spans = append(spans, found)
		}
	}
	return spans
}

// kindOf returns the kind of the value of a flag, a variable or a key, by its name or by its use.
func (s *search) kindOf(name string) kind {
	switch m := s.file.meanings.of(name); {
	case s.skipsAmbiguous && m.isAmbiguous:
		return s.kindByUse(name)
	case s.accepts != nil && s.accepts(m):
		return whole
	default:
		return max(m.kind, s.kindByUse(name))
	}
}

func (s *search) kindByUse(name string) kind { return max(s.variables[name], s.file.variables[name]) }

// maxVariables limits the variables that are known to hold a secret.
const maxVariables = 1000

// reference matches a value that comes from a variable of a shell or of Ansible, and the variable's default.
var reference = lazyregexp.New(`^\\?(?:\$(\w+)|\$\{(\w+)(?::?[-=](.*)|:?\?.*)?\}|\{\{\s*(\w+)[^}]*\}\})$`)

// variableIn returns the variable that a value refers to and its default, or "" for any other value.
func variableIn(value string) (name, fallback string) {
	parts := reference.FindStringSubmatch(value)
	if parts == nil {
		return "", ""
	}
	return cmp.Or(parts[1], parts[2], parts[4]), parts[3]
}

// settingValue returns the secret part of a setting, without its quotes.
func (f file) settingValue(c candidate, k kind) span {
	value := strings.TrimLeft(yamlBlock.ReplaceAllString(f.value(c.span), ""), `"'`)
	if user := loginStart.FindString(value); k == login && user != "" && !strings.HasPrefix(value, "${") && !strings.HasPrefix(value, user+"//") {
		k = whole
		value = value[len(user):]
	}
	start := c.end - len(value)
	return span{start, start + len(strings.TrimRight(value, "\"' \r")), k}
}

// passwordAt returns the password in the value that begins at an offset. open is the quote that is open there, if any.
func passwordAt(text string, at int, open string, k kind) (s span, ok bool) {
	if k == none {
		return span{}, false
	}
	start, end := word(text, at, open)
	value := text[start:end]
	if k == login && !reference.MatchString(value) {
		name := loginStart.FindString(value)
		password := strings.TrimLeft(value[len(name):], quotes)
		return span{end - len(password), end, whole}, name != "" && !strings.HasPrefix(password, "//")
	}
	if colon := strings.Index(value, ":-"); k == login && colon >= 0 { // the default of a variable
		if name := loginStart.FindString(value[colon+2:]); name != "" {
			return span{start + colon + 2 + len(name), end - 1, whole}, true
		}
	}
	return span{start, end, k}, value != ""
}
