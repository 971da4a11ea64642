package password

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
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
	// privateKey matches the beginning of a private key: of PEM, PGP or age, or in base64, as in a kubeconfig.
	privateKey = lazyregexp.New(`-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?s:.{0,200}?)[A-Za-z0-9+/]{16}|AGE-SECRET-KEY-[0-9A-Z-]{20}|` +
		`LS0tLS1CRUdJT\w{0,20}(UFJJVkFURSBLRVktLS0t|BSSVZBVEUgS0VZLS0tL|QUklWQVRFIEtFWS0tLS)`)
	// shortName matches a short word that is common in commands: a port of etcd, a file mode, a duration, a flag or a path.
	shortName = lazyregexp.New(`^(etcd\d?|2379|2380|0[4-7][045][045]|\d+(ms|[smh])|[-/][\w./-]*)$`)
)

// memberIDLength is the length of etcd's IDs in hexadecimal, which look like tokens.
const memberIDLength = 16

// KeepVisible declares names that results show anyway, and by which commands are evaluated, such as those of hosts. A secret
// that is learned later and is a part of such a name is masked only where its context shows that it is a secret.
func (m *Masker) KeepVisible(names ...string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.public = append(m.public, names...)
}

// Learn remembers the passwords in a command or a script, and the variables that hold them.
func (m *Masker) Learn(script string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learn(script)
}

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

	m.found = m.found || hasPrivateKey(text)
	f := m.withContext(newFile(path, strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n")))
	if f.isOneSecret() {
		for line := range strings.Lines(f.text) {
			m.learnLiteral(line)
			m.learnLiteral(line[strings.LastIndexByte(line, ':')+1:]) // as in .pgpass
		}
		return
	}

	_, inURLs := f.inURLs()
	inURLs = slices.DeleteFunc(inURLs, func(s span) bool { return len(f.value(s)) <= memberIDLength || !isToken(f.value(s)) })
	m.learnLiterals(f, append(f.literalSecrets(), inURLs...))
}

// LearnSetting is like LearnFile for one variable.
func (m *Masker) LearnSetting(name, value string) {
	m.LearnFile("", name+"='"+strings.ReplaceAll(value, "'", "")+"'")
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
	editArgs(args, func(line string) string {
		m.Learn(line)
		return line
	})
	for _, arg := range args {
		m.LearnFile("", arg)
		if hasToken(arg) && !strings.Contains(strings.TrimRight(arg, "="), "=") && !strings.Contains(arg, "://") {
			m.LearnSecret("", arg)
		}
	}
}

// LearnInput remembers the lines of a program's input that look like a token or a chosen password.
func (m *Masker) LearnInput(lines []string) {
	m.LearnArguments(lines)
	for _, line := range lines {
		if chosen.MatchString(line) && !isMemberID(line) && !strings.Contains(line, " ") {
			m.LearnSecret("", line)
		}
	}
}

func isMemberID(word string) bool {
	return len(word) <= memberIDLength && hexadecimal.MatchString(word)
}

// learn remembers the secrets in a script, and the variables that hold its passwords. It returns the spans to mask.
func (m *Masker) learn(script string) []span {
	m.found = m.found || hasPrivateKey(script)
	f := m.fragment(script)
	for _, s := range (&search{file: f}).values() {
		if !f.isInMessage(s) {
			m.learnPassword(f.value(s), s.kind)
		}
	}

	f = m.withContext(f)
	literals := f.literalSecrets()
	m.learnLiterals(f, literals)
	return f.toMask(literals)
}

// learnPassword remembers a password, or the variable that holds it and the variable's default.
func (m *Masker) learnPassword(value string, k kind) {
	if name, fallback := variableIn(value); name != "" {
		m.learnVariable(name, k)
		value = fallback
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
	if old, isKnown := m.variables[name]; len(m.variables) < maxVariables && (!isKnown || k > old) {
		m.variables[name] = k
	}
}

// kindOf returns the kind of a variable's value, by its name or by its use.
func (m *Masker) kindOf(name string) kind { return max(meaningOf(name).kind, m.variables[name]) }

func (m *Masker) learnValue(value string) {
	if !isDeepPath(value) && !strings.Contains(value, mask) {
		m.remember(secret{text: value})
	}
}

// learnLiterals remembers the values of spans, except for those that may be words of a sentence.
func (m *Masker) learnLiterals(f file, spans []span) {
	for _, s := range spans {
		value := f.value(s)
		if f.isFirstOfWords(s) || (document.MatchString(f.path) && wordOrNumber.MatchString(strings.Trim(value, "`<>.,"))) {
			continue
		}
		for line := range strings.Lines(value) { // output is masked line by line
			m.learnLiteral(line)
			if beforeComment, _, ok := strings.Cut(line, " #"); ok {
				m.learnLiteral(beforeComment)
			}
		}
	}
}

// learnLiteral remembers a value that is written in a file or a script. It does not mask the server of a URL, which explains why
// a command has failed.
func (m *Masker) learnLiteral(value string) {
	value = strings.TrimSpace(value)
	m.found = m.found || (letter.MatchString(value) && value != Redacted && !strings.Contains(value, mask))
	if isCommandPhrase(value) || strings.Contains(value, mask) {
		return
	}
	s := secret{text: value, isWord: wordOrNumber.MatchString(value)}
	if start := server.FindString(value); start != value && randomLength(start) == 0 {
		s.visible = len(start)
	}
	m.remember(s)
}

// minMasked is the length in bytes of the shortest value that is masked without its context.
const minMasked = 4

// remember adds a value to those that are masked wherever they appear, unless a drill may be evaluated by it.
func (m *Masker) remember(s secret) {
	isEvaluated := affectsEvaluation(s.text)
	if len(s.text) < minLearned {
		isEvaluated = len(s.text) < minMasked || allowlist.IsCommon(s.text) || shortName.MatchString(s.text) || computed.MatchString(s.text)
		s.isWord = true
	}
	if !isEvaluated && !m.isPublic(s.text) && !strings.Contains(s.text, argQuote) {
		m.found = true
		m.known.add(s)
	}
}

func hasPrivateKey(text string) bool {
	hasCue := strings.Contains(text, "PRIVATE KEY") || strings.Contains(text, "AGE-SECRET-KEY-") || strings.Contains(text, "LS0tLS1CRUdJT")
	return hasCue && privateKey.MatchString(text)
}

func (m *Masker) isPublic(value string) bool {
	return slices.ContainsFunc(m.public, func(name string) bool { return strings.Contains(name, value) })
}
