package password

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// aboutWord captures the word that a shell could not use, in the rest of its error.
const aboutWord = "(?:\\w+: )?(?:cannot (?:open|create) )?`?(?P<word>\\S+?)'?: " +
	`(?P<problem>command not found|not found|unbound variable|parameter not set|not a valid identifier|bad variable name|` +
	`bad substitution|No such file|Permission denied|Is a directory|Directory nonexistent|ambiguous redirect)`

// shellErrors match an error of bash, and those of dash in a sourced file and in a script. Each captures the base name of a file,
// and a line in it.
var shellErrors = []*lazyregexp.Regexp{
	lazyregexp.New(`(?P<file>[^\s/:"]+): line (?P<line>\d+): ` + aboutWord),
	lazyregexp.New(`: (?P<line>\d+): \S*/(?P<file>[^\s/:]+): ` + aboutWord),
	lazyregexp.New(`(?P<file>[^\s/:"]+): (?P<line>\d+): ` + aboutWord),
}

// shellVariables are those that a shell or a login sets.
var shellVariables = strings.Fields(`EUID HOME HOSTNAME LINENO LOGNAME OLDPWD OPTARG OPTIND PATH PPID PWD RANDOM SECONDS SHELL TMPDIR
	UID USER`)

// maxShortParts limits the short words that are remembered, because each takes a search of every output.
const maxShortParts = 100

// LearnMissing declares that a shell has not found a program, a file or a variable, in a line of a file if that is known. The name
// stays visible like those of KeepWords, unless it may be a part of a value.
func (m *Masker) LearnMissing(name, file string, line int) {
	m.KeepWords(name)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learnMissing(name, path.Base(file), line)
}

// learnFromError passes a shell's error in a line of output to learnMissing.
func (m *Masker) learnFromError(output string) {
	if !strings.Contains(output, ": ") {
		return
	}
	for line := range strings.SplitSeq(output, `\n`) { // see echoFilter.apply
		for _, pattern := range shellErrors {
			parts := pattern.FindStringSubmatch(line)
			if parts == nil {
				continue
			}
			number, _ := strconv.Atoi(parts[pattern.SubexpIndex("line")]) // 0 is no line
			m.learnMissing(parts[pattern.SubexpIndex("word")], parts[pattern.SubexpIndex("file")], number)
			break
		}
	}
}

// learnMissing masks a missing word from now on if it may be a part of a value, and the other words of that value. After an
// expansion, only its place shows which value that is.
func (m *Masker) learnMissing(name, file string, line int) {
	if m.isProgramOrVariable(name) {
		return
	}
	if m.unquoted.isUnreadSource(file) {
		m.learnPart(name)
	}
	for _, l := range m.unquoted.lines {
		parts := m.possibleParts(l)
		isAtLine := l.file == file && l.number == line && !strings.Contains(l.text, name) && (len(parts) > 0 || len(l.words) == 0)
		if !isAtLine && !slices.ContainsFunc(parts, func(w unassignedWord) bool { return w.text == name }) {
			continue
		}
		m.learnPart(name)
		for _, w := range parts {
			if !w.isVariable && !strings.HasPrefix(w.text, "-") && !strings.Contains(w.text, "/") { // a flag or a path is an argument
				m.learnUncommonPart(w.text)
			}
		}
	}
}

// LearnSourced declares that a shell has sourced a file, and has run this command of it. The evidence quotes such a file. A shell
// reports no error for a variable without `set -u`, or for a file that it can create, so these words are masked from now on.
func (m *Masker) LearnSourced(file, command string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	name := path.Base(file)
	m.unquoted.noteSourced(name)
	lines := []unquotedLine{{file: name, words: m.unassignedIn(command)}}
	if m.unquoted.isFirstCommandOf(name) {
		lines = append(lines, m.unquoted.lines...)
	}
	for _, l := range lines {
		for _, w := range m.possibleParts(l) {
			if l.file == name && (w.isSuspect || (w.isVariable && m.unquoted.hasOnlySettings(name))) {
				m.learnUncommonPart(w.text)
			}
		}
	}
}

// possibleParts returns the words of a line that may be parts of a value. In a file that may be sourced, all may be. A script is
// written for a shell, so only its suspect words are.
func (m *Masker) possibleParts(l unquotedLine) []unassignedWord {
	mayBeSourced := m.unquoted.mayBeSourced(l.file)
	return slices.DeleteFunc(slices.Clone(l.words), func(w unassignedWord) bool {
		return !(mayBeSourced || w.isSuspect) || m.isProgramOrVariable(w.text)
	})
}

// isProgramOrVariable reports whether a word is known as a program or a variable, apart from its use in a value.
func (m *Masker) isProgramOrVariable(word string) bool {
	return word == "" || m.settings.assigned[word] || isVariableName(word) || isKnownProgram([]string{word})
}

// isVariableName reports whether a word is a variable of the shell, or is like VAULT_TOKEN: in capitals, with an underscore next
// to a common word.
func isVariableName(word string) bool {
	parts := strings.Split(word, "_")
	isCommon := func(part string) bool { return allowlist.IsUsual(part) || meaningOf(part).isDoubtful }
	return slices.Contains(shellVariables, word) || (len(parts) > 1 && word == strings.ToUpper(word) && slices.ContainsFunc(parts, isCommon))
}

// learnUncommonPart is learnPart, unless the word is usual in messages.
func (m *Masker) learnUncommonPart(word string) {
	if !allowlist.IsUsual(word) {
		m.learnPart(word)
	}
}

func (m *Masker) learnPart(part string) {
	for word := range strings.SplitSeq(part, mask) { // a word with the mask in it would not be learned
		if len(word) >= minLearned || len(m.short) < maxShortParts {
			m.learnLiteral(word)
		}
	}
}
