package password

import (
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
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
	mu sync.Mutex
	// knownMu is also held to change values, short and assignments, so that Known need not wait for a search.
	knownMu sync.RWMutex

	values    valueSet
	short     []string // see learnShort
	public    []string // see KeepVisible
	meanings  meanings
	variables map[string]kind // variables known to hold a password, in addition to those recognised by name

	mayTrace       bool // a script turns on `set -x` or `set -v`
	listsVariables bool // a script has a listCommand
	isVerbose      bool // a script turns on `set -v`
	prompts        prompts
	lastError      location.Frame // the place of a shell's last error
	settings       fileSettings
	unquoted       unquotedFiles
	// vocabulary has the words that may stay where an output may have a value: the usual words of messages, the words of the user's
	// commands, and the variables, paths and servers in the user's files.
	vocabulary allowlist.List
	spelledOut sync.Map // its keys are the names that the user's messages have before an equals sign

	searched   map[string][]span // the results of learn for long texts
	unmaskable map[string]string // the file of each such value; see Unmaskable

	givenNames  []string // the variables passed to LearnSecret whose values are masked everywhere
	assignments []rule   // match NAME=VALUE for the other variables passed to LearnSecret
}

// Learn remembers the passwords and the assignments of a command or a script.
func (m *Masker) Learn(script string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learnIfShell(script)
	m.learn(script)
}

// Learned reports whether anything is remembered.
func (m *Masker) Learned() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.values.all)+len(m.short)+len(m.variables)+len(m.assignments) > 0
}

// Command learns from a command or a script, and returns it without passwords.
func (m *Masker) Command(script string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, isKnown := m.searched[script]; !isKnown {
		m.KeepCommand(script)
	}
	return m.replaceSpans(script, m.learn(script))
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
	m.learnShort(first)
	m.mu.Unlock()
	lines := strings.Split(input, "\n")
	for i, line := range lines {
		if line == first { // a new password is typed twice
			lines[i] = mask
		}
	}
	return m.Command(strings.Join(lines, "\n"))
}

// Text returns a message without passwords. It learns only private keys, from the commands that `set -x` echoes, and
// from errors in a sourced file, because prose such as "--password string" in a program's help would teach it ordinary words.
func (m *Masker) Text(text string) string { return m.textAfter(&echoFilter{}, text) }

// minClipped is less than the bytes that a drill keeps of an output whose middle or beginning it omits.
const minClipped = 15 << 10

// Output is like Text for the output of a program. It also masks each NAME=VALUE that may come from a sourced file.
func (m *Masker) Output(output string) string {
	if len(output) >= minClipped {
		return m.ClippedOutput(output)
	}
	return m.textAfter(&echoFilter{isOutput: true}, output)
}

// ClippedOutput is like Output, if the line on which a value begins may be missing.
func (m *Masker) ClippedOutput(output string) string {
	m.mu.Lock()
	hasTrace := m.mayTrace && (len(m.prompts) > 0 || anyPrompt.MatchString(output))
	m.mu.Unlock()
	return m.textAfter(&echoFilter{isOutput: true, isRestricted: hasTrace}, output)
}

// textAfter masks the next part of a text. The filter has seen the parts before it.
func (m *Masker) textAfter(filter *echoFilter, text string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learnPrivateKeys(text)
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "+") {
			m.learn(line)
		}
		m.learnFromError(line)
	}
	return m.replace(filter.apply(m, m.replaceSpans(text, nil))) // known passwords first, or the filter could split one
}

// Again masks a text whose parts have been masked before, because a password may have been recognised since. Unlike Text, it
// does not take the text for one output.
func (m *Masker) Again(text string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.replace(text)
}

// Known returns a text without the passwords that are remembered. It is much faster than Text.
func (m *Masker) Known(text string) string {
	m.knownMu.RLock()
	defer m.knownMu.RUnlock()
	return m.replaceSpans(text, nil)
}

// fragment prepares a command or its output for a search.
func (m *Masker) fragment(text string) file { return m.withContext(newFileIn(fragment, "", text)) }

// withContext returns a file whose search also uses what the masker knows about names.
func (m *Masker) withContext(f file) file {
	if m.meanings == nil {
		m.meanings = meanings{}
	}
	f.meanings = m.meanings
	f.variables = m.variables
	return f
}

// replace masks the secrets that are recognised by their context, and the remembered ones.
func (m *Masker) replace(text string) string {
	f := m.fragment(text)
	return m.replaceSpans(text, f.toMask(f.literalSecrets()))
}

// literalSecrets returns the secrets that Redact replaces, and those that it keeps only for the sake of a script's syntax.
func (f file) literalSecrets() []span {
	sure, _ := f.secrets()
	return slices.DeleteFunc(sure, func(s span) bool { return !f.isValue(s) })
}

// toMask returns the spans to mask in a fragment, given its literalSecrets. A fragment does not show how it was quoted, so a
// password is masked even if it looks like a variable or a path.
func (f file) toMask(literals []span) (spans []span) {
	for _, s := range append((&search{file: f}).once(), literals...) {
		value, _, _ := strings.Cut(f.value(s), argQuote)
		if s.kind == whole && !f.isInMessage(s) {
			spans = append(spans, span{s.start, s.start + len(value), whole})
		}
	}
	return spans
}

// replaceSpans masks these spans, and the known passwords. They may overlap.
func (m *Masker) replaceSpans(text string, spans []span) string {
	spans = slices.Concat(spans, m.values.find(text), m.findShort(text))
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
