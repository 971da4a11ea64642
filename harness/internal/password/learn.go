package password

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var (
	// computed matches a value that is not known before its command runs.
	computed = lazyregexp.New("^\\\\?\\$|\\$[({]|\\{\\{|`")
	// document matches the path of a file with prose.
	document = lazyregexp.New(`(?i)\.(md|markdown|rst|adoc|html)$|(^|/)(readme|changelog|licen[cs]e)[^/]*$`)
	// wordOrNumber matches a value that may also be a part of an unrelated word or number.
	wordOrNumber = lazyregexp.New(`^([A-Za-z][a-z]+|[A-Z]+|\d+)$`)
	// server matches the beginning of a URL, up to its path.
	server = lazyregexp.New(`^https?://[\w.:-]+/`)
)

// HasValues reports whether the masker has learned a secret, even one that is too ordinary to mask.
func (m *Masker) HasValues() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.found
}

// LearnFile remembers the values that Redact would replace in a file, the tokens in its URLs, and the values of the variables
// that a previously learned script uses as passwords. It ignores a binary file.
func (m *Masker) LearnFile(path, text string) {
	if strings.Contains(text, "\x00") {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	f := m.withVariables(newFile(path, strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n")))
	if f.isOneSecret() {
		m.learnLiterals(f, []span{{end: len(f.text)}})
		return
	}
	const memberIDLength = 16 // etcd's IDs look like tokens
	_, inURLs := f.inURLs()
	inURLs = slices.DeleteFunc(inURLs, func(s span) bool { return len(f.value(s)) <= memberIDLength || !isToken(f.value(s)) })
	m.learnLiterals(f, append(f.literalSecrets(), inURLs...))
}

// LearnScript remembers the secrets in a script and in its arguments. It ignores the text of a compiled program.
func (m *Masker) LearnScript(source string, args []string) {
	var script strings.Builder
	if !strings.Contains(source, "\x00") {
		script.WriteString(source)
	}
	for i, arg := range args { // as assignments to $1, $2, …
		fmt.Fprintf(&script, "\n%d=%s", i+1, words.Quote(arg))
	}
	m.Learn(script.String())
	m.LearnArguments(args)
}

// LearnArguments remembers the secrets among the arguments of a program, including tokens without any context.
func (m *Masker) LearnArguments(args []string) {
	m.Learn(joinArgs(args))
	for _, arg := range args {
		m.LearnFile("", arg)
		if hasToken(arg) && !strings.Contains(strings.TrimRight(arg, "="), "=") && !strings.Contains(arg, "://") {
			m.LearnSecret("", arg)
		}
	}
}

// LearnSecret remembers a value that the user passed as a secret, whether or not it looks like one. name is the variable that
// holds it, or "" for a line of input. A value that may matter when the drill is evaluated is masked only in NAME=VALUE.
func (m *Masker) LearnSecret(name, value string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for line := range strings.Lines(value) { // output is masked line by line
		line = strings.TrimSpace(line)
		if name == "" || !commandPhrase.MatchString(line) {
			m.remember(secret{text: line})
		}
		for _, before := range []string{name + "=", name + "='", name + `="`} {
			if name != "" && line != "" {
				m.found = true
				m.known = append(m.known, secret{text: before + line, visible: len(before), isWord: true})
			}
		}
	}
}

// LearnVariables remembers the secrets among variables, given as NAME=VALUE. A value is secret if Redact would replace it in a
// file, or would report it as suspect because of its context or name. It is also secret if a previously learned script uses the
// variable as a password.
func (m *Masker) LearnVariables(env []string) {
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		assignment := name + "='" + strings.ReplaceAll(value, "'", "") + "'"
		masked := m.learnAndMask(assignment)
		isPartlyMasked := masked != assignment && masked != name+"='"+mask+"'" // the password in a URL or a login
		f := newFile("", assignment)
		isSecret := len(f.replaceable(slices.Concat(f.secrets()))) > 0 || (isDoubtfulName(name) && len(f.suspectLines(nil)) > 0)

		m.mu.Lock()
		if isSecret && !isPartlyMasked {
			m.learnVariable(name, whole)
		}
		if max(meaningOf(name).kind, m.variables[name]) == whole || (hasToken(value) && !publicName.MatchString(name)) {
			m.remember(secret{text: value})
		}
		m.mu.Unlock()
	}
}

// Learn remembers the passwords in a command or a script, and the variables that hold them.
func (m *Masker) Learn(script string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learn(script)
}

func (m *Masker) learnAndMask(script string) string {
	m.mu.Lock()
	f, literals := m.learn(script)
	spans := f.toMask(literals)
	m.mu.Unlock()
	return m.replaceSpans(script, spans)
}

// learn is Learn for a caller that holds the lock. It returns the script with its literalSecrets.
func (m *Masker) learn(script string) (file, []span) {
	f := m.withVariables(newFileIn(fragment, "", script))
	values := func() []span { return slices.DeleteFunc((&search{file: f}).values(), f.isInMessage) }
	for _, s := range analyzed(f, [...]any{"values", maps.Clone(f.variables)}, values) {
		value := f.value(s)
		if name, fallback := variableIn(value); name != "" {
			m.learnVariable(name, s.kind)
			value = fallback
			if s.kind != whole {
				_, value, _ = strings.Cut(value, ":")
			}
		}
		value, _, _ = strings.Cut(value, `\n`) // the value may be a printf format
		if !computed.MatchString(value) && !isDeepPath(value) && !strings.Contains(value, mask) {
			m.remember(secret{text: value})
		}
	}

	f = m.withVariables(f)
	literals := f.literalSecrets()
	m.learnLiterals(f, literals)
	return f, literals
}

func (m *Masker) learnVariable(name string, k kind) {
	if m.variables == nil {
		m.variables = map[string]kind{}
	}
	if old, isKnown := m.variables[name]; len(m.variables) < maxVariables && (!isKnown || k > old) {
		m.variables[name] = k
	}
}

// learnLiterals remembers the values of spans, except for those that may be words of a sentence. It does not mask the server of a
// URL, which explains why a command has failed.
func (m *Masker) learnLiterals(f file, spans []span) {
	for _, s := range spans {
		if f.isFirstOfWords(s) || (document.MatchString(f.path) && wordOrNumber.MatchString(strings.Trim(f.value(s), "`<>.,"))) {
			continue
		}
		for line := range strings.Lines(f.value(s)) { // output is masked line by line
			value, _, _ := strings.Cut(strings.TrimSpace(line), " #")
			m.found = m.found || (letter.MatchString(value) && value != Redacted && !strings.Contains(value, mask))
			literal := secret{text: value, isWord: wordOrNumber.MatchString(value)}
			if start := server.FindString(value); start != value && randomLength(start) == 0 {
				literal.visible = len(start)
			}
			if !commandPhrase.MatchString(value) && !strings.Contains(value, mask) {
				m.remember(literal)
			}
		}
	}
}

// remember adds a value to those that are masked wherever they appear, unless a drill may be evaluated by it.
func (m *Masker) remember(s secret) {
	isPublic := slices.ContainsFunc(m.Visible, func(name string) bool { return strings.Contains(name, s.text) })
	if !affectsEvaluation(s.text) && !isPublic && !strings.Contains(s.text, argQuote) && !slices.Contains(m.known, s) {
		m.found = true
		m.known = append(m.known, s)
	}
}
