package password

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// mask is the text that replaces a password.
const mask = "***"

// Mask masks the passwords in a text that can be recognised by their context.
func Mask(text string) string { return new(Masker).Command(text) }

// MaskArgs is like Mask, for the arguments of a command.
func MaskArgs(args []string) []string { return new(Masker).Args(args) }

// Masker masks passwords like Mask. It also remembers the passwords that it has seen in commands and the variables that hold
// them, and masks them wherever they appear later. The zero value is ready to use. It is safe for concurrent use.
type Masker struct {
	mu        sync.Mutex
	values    []string
	variables map[string]kind // variables known to hold a password, in addition to those recognised by name

	givenNames  []string // the variables passed to LearnSecret whose values are masked everywhere
	assignments []rule   // match NAME=VALUE for the other variables passed to LearnSecret

	moreRules, moreEnclosed []rule // applied in addition to the package's rules and enclosed
	skipsAmbiguous          bool   // see ambiguousName
}

const (
	minLearned = 6    // bytes; a shorter password, such as "root" or "etcd", is an ordinary word elsewhere
	maxLearned = 1000 // the limit on remembered passwords, and on remembered variables
	// identifying is the length of the prefix that identifies a long password, so that a truncated copy is masked too.
	identifying = 40
)

// Learn remembers the passwords of a command or a script.
func (m *Masker) Learn(script string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learn(script)
}

// Learned reports whether anything is remembered.
func (m *Masker) Learned() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.values)+len(m.variables)+len(m.assignments) > 0
}

// Command learns from a command or a script, and returns it without passwords.
func (m *Masker) Command(script string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learn(script)
	return m.replace(script)
}

// Args is like Command, for a list of arguments. An argument may be a script.
func (m *Masker) Args(args []string) []string {
	if len(args) == 0 {
		return []string{}
	}
	const between = argQuote + " " + argQuote
	line := m.Command(argQuote + strings.Join(args, between) + argQuote)
	return strings.Split(line[1:len(line)-1], between)
}

// Input is like Command, for a command's standard input. If the command asks for a password, the first line is treated as the
// password.
func (m *Masker) Input(command, input string) string {
	first, _, _ := strings.Cut(input, "\n")
	if first == "" || !asks.MatchString(command) {
		return m.Command(input)
	}
	m.mu.Lock()
	m.learnValue(first)
	m.mu.Unlock()
	lines := strings.Split(input, "\n")
	for i, line := range lines {
		if line == first { // a new password is typed twice
			lines[i] = mask
		}
	}
	return m.Command(strings.Join(lines, "\n"))
}

// Text returns output or a message without passwords. It learns only from the commands that `set -x` echoes, because
// prose such as "--password string" in a program's help would teach it ordinary words.
func (m *Masker) Text(text string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "+") {
			m.learn(line)
		}
	}
	return m.replace(text)
}

// Known returns a text without the passwords that are remembered. It is much faster than Text.
func (m *Masker) Known(text string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.replaceSpans(text, nil)
}

var (
	// reference matches a value that comes from a variable of a shell or of Ansible, and the variable's default.
	reference = lazyregexp.New(`^\\?(?:\$(\w+)|\$\{(\w+)(?::?[-=](.*)|:?\?.*)?\}|\{\{\s*(\w+)[^}]*\}\})$`)
	// computed matches a value that is not known before its command runs.
	computed = lazyregexp.New("^\\\\?\\$|\\$[({]|\\{\\{|`")
)

// learn remembers the passwords in a script. It rescans whenever it finds a new password variable, because the variable is
// assigned before the use that reveals its purpose.
func (m *Masker) learn(script string) {
	for known := -1; known < len(m.variables); {
		known = len(m.variables)
		for _, s := range m.find(script) {
			m.learnPassword(script[s.start:s.end], s.kind)
		}
	}
}

// learnPassword remembers a password, or the variable that holds it and the variable's default.
func (m *Masker) learnPassword(value string, k kind) {
	if parts := reference.FindStringSubmatch(value); parts != nil {
		m.learnVariable(cmp.Or(parts[1], parts[2], parts[4]), k)
		value = parts[3]
		if k != whole {
			_, value, _ = strings.Cut(value, ":")
		}
	}
	value, _, _ = strings.Cut(value, `\n`) // the value may be a printf format
	if !computed.MatchString(value) {
		m.learnValue(value)
	}
}

func (m *Masker) learnVariable(name string, k kind) {
	if m.variables == nil {
		m.variables = map[string]kind{}
	}
	if len(m.variables) < maxLearned {
		m.variables[name] = max(k, m.variables[name])
	}
}

func (m *Masker) learnValue(value string) {
	isPath := strings.HasPrefix(value, "/") && strings.Count(value, "/") > 1
	if !isPath && !strings.Contains(value, mask) {
		m.remember(value)
	}
}

// remember adds a value to those that are masked wherever they appear.
func (m *Masker) remember(value string) {
	if !isOrdinary(value) && len(m.values) < maxLearned && !slices.Contains(m.values, value) {
		m.values = append(m.values, value)
	}
}

// replace masks the passwords that are recognised by their context, and the remembered ones.
func (m *Masker) replace(text string) string {
	spans := slices.DeleteFunc(m.find(text), func(s span) bool { return s.kind != whole })
	return m.replaceSpans(text, spans)
}

// replaceSpans masks these spans, and the known passwords. They may overlap.
func (m *Masker) replaceSpans(text string, spans []span) string {
	for _, value := range m.values {
		spans = append(spans, occurrences(text, value)...)
	}
	for _, r := range m.assignments {
		for _, match := range r.matches(text) {
			spans = append(spans, span{start: match[2], end: match[3]})
		}
	}
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })
	var masked strings.Builder
	done := 0
	for i, s := range spans {
		if i == 0 || s.start > done {
			masked.WriteString(text[done:s.start] + mask)
		}
		done = max(done, s.end)
	}
	return masked.String() + text[done:]
}

// occurrences returns the spans at which a password appears in a text, including truncated copies of a long password.
func occurrences(text, value string) (spans []span) {
	head := value[:min(len(value), identifying)]
	for end := 0; ; {
		i := strings.Index(text[end:], head)
		if i < 0 {
			return spans
		}

		start := end + i
		end = start + len(head)
		for end < len(text) && end-start < len(value) && text[end] == value[end-start] {
			end++
		}
		spans = append(spans, span{start: start, end: end})
	}
}
