package password

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// shellError captures the prefix of an error of bash or dash, with its file and line, and then the rest. In a sourced file and in
	// eval, dash names that source too.
	shellError = lazyregexp.New(`((?P<file>[^\s:"]+): (?:line )?(?P<line>\d+): (?:(?P<source>[^\s:]*/[^\s:]+|eval): )?)(?P<rest>.+: .+)`)
	// missingWord captures the word that a shell could not use, in the rest of its error.
	missingWord = lazyregexp.New("(?:(?:cd|declare|exec|export|local|readonly|source|\\.): )?(?:cannot (?:open|create) )?`?(.+?)\r?'?: " +
		`(?:command not found|not found|unbound variable|parameter not set|not a valid identifier|bad variable name|` +
		`bad substitution|No such file|Permission denied|Is a directory|Directory nonexistent|ambiguous redirect|` +
		`File name too long|Not a directory|Read-only file system|Bad file descriptor|value too great)`)
	// restOfError matches an error of dash without its prefix. dash writes the prefix first, so another process may come between.
	restOfError = lazyregexp.New(`^(?:cannot \w+ \S+|\S+\r?): (?:not found|parameter not set|No such file|Directory nonexistent)`)
	// missingArgument captures a file that another program has not found.
	missingArgument = lazyregexp.New(`([^\s'‘’]+)['’]?: No such file`)
)

// shellVariables are those that a shell or a login sets.
var shellVariables = strings.Fields(`EUID HOME HOSTNAME LINENO LOGNAME OLDPWD OPTARG OPTIND PATH PPID PWD RANDOM SECONDS SHELL TMPDIR
	UID USER`)

// maxShortParts limits the short words that are remembered, because each takes a search of every output.
const maxShortParts = 100

// LearnMissing declares that a shell has not found a program, a file or a variable, at a place if that is known. The name stays
// visible like those of KeepWords, unless it may be a part of a value.
func (m *Masker) LearnMissing(name string, at location.Frame) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learnMissing(name, at)
	m.KeepWords(name)
}

// learnFromError passes the shell's errors in a line of output to learnMissing.
func (m *Masker) learnFromError(output string) {
	if !strings.Contains(output, ": ") {
		return
	}
	if strings.Contains(output, "$'") { // bash quotes a word with a line break in this way
		m.learnFromErrorLine(output)
	}
	for line := range strings.SplitSeq(output, `\n`) { // see echoFilter.apply
		m.learnFromErrorLine(line)
	}
}

func (m *Masker) learnFromErrorLine(line string) {
	if parts := shellError.FindStringSubmatch(line); parts != nil {
		part := func(name string) string { return parts[shellError.SubexpIndex(name)] }
		number, _ := strconv.Atoi(part("line")) // 0 is no line
		m.lastError = location.Frame{File: strings.Clone(cmp.Or(part("source"), part("file"))), Line: number}
		line = strings.ReplaceAll(part("rest"), parts[1], "")
	} else if !restOfError.MatchString(line) {
		if argument := missingArgument.FindStringSubmatch(line); argument != nil {
			m.learnMissing(argument[1], location.Frame{})
		}
		return
	}
	for i, word := range missingWord.FindAllStringSubmatch(line, maxWords) {
		if m.learnMissing(word[1], m.lastError) && i > 0 {
			m.remember(secret{text: word[0]}) // the previous error runs into this word, so a search for the whole word would miss it
		}
	}
}

// learnMissing masks a missing word from now on if it may be a part of a value, and reports whether it may be.
func (m *Masker) learnMissing(name string, at location.Frame) (isPart bool) {
	isPart = m.learnValuesWith(name) // the place may be unknown, or be that of an eval
	if !isPart && at.File != "" {
		isKnown := m.isProgramOrAssigned(name) || isVariableName(name) || strings.HasPrefix(name, "./") || strings.HasPrefix(name, "../")
		isPart = !isKnown && m.isOfValueAt(name, path.Base(at.File), at.Line)
	}
	if isPart {
		m.learnPart(name)
	}
	return isPart
}

// learnValuesWith finds the values that may contain a word, and masks their other words. It reports whether it found any.
func (m *Masker) learnValuesWith(word string) (isPart bool) {
	for _, l := range m.unquoted.linesByWord[word] {
		if !slices.ContainsFunc(l.words, func(w unassignedWord) bool { return w.text == word && m.mayBePart(w, l) }) {
			continue
		}
		isPart = true
		for _, w := range l.words {
			isArgument := strings.HasPrefix(w.text, "-") || strings.Contains(w.text, "/")
			switch {
			case !m.mayBePart(w, l):
			case w.text == word && w.isSuspect && path.IsAbs(word): // learnPart would skip it, because checks read paths
				m.remember(secret{text: word})
			case !w.isVariable && !isArgument:
				m.learnUncommonPart(w.text)
			}
		}
	}
	return isPart
}

// isOfValueAt reports whether a word that is missing in a line of a file may be a part of a value. That needs no prediction of how
// the shell splits and expands the value.
func (m *Masker) isOfValueAt(name, file string, number int) bool {
	use := m.unquoted.use(file)
	isSource := use.isSource() || descriptor.MatchString(file)
	if !use.isRead && isSource {
		return true
	}
	for _, l := range use.lines {
		isSuspect := slices.ContainsFunc(l.words, func(w unassignedWord) bool { return w.isSuspect })
		if l.number == number && !l.hasAsCode(name) && (isSuspect || l.isSetting()) {
			return true
		}
	}

	// bash attributes an error in eval to the calling script, and a computed path may lead to any file.
	isOfCommand := shellscan.IsShell(strings.TrimPrefix(file, "-")) && m.vocabulary.WasAdded(name) // as in ssh and sh -c
	mayBeUnread := m.unquoted.unread[evaluatedText] || (m.unquoted.unread[computedSource] && !use.isScript)
	return (isSource || (mayBeUnread && !isOfCommand)) && m.unquoted.isForeign(name)
}

// LearnSourced declares that a shell has sourced a file, and runs this command of it. The evidence quotes such a file. A shell
// reports no error for a variable without `set -u`, or for a file that it can create, so these words are masked from now on.
func (m *Masker) LearnSourced(file, command string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	use := m.unquoted.noteSourced(path.Base(file))
	if words := m.unassignedIn(command, false); len(words) > 0 && !use.hasLineWith(command) {
		m.unquoted.add(&unquotedLine{file: use, text: command, words: words})
	}
	for _, l := range use.lines[use.learned:] {
		for _, w := range l.words {
			if !l.isInFunction && (w.isSuspect || (w.isVariable && (use.hasOnlySettings || !use.isRead))) && m.mayBePart(w, l) {
				m.learnUncommonPart(w.text)
			}
		}
	}
	use.learned = len(use.lines)
}

// HasSource reports whether the user's files source a file or evaluate a text.
func (m *Masker) HasSource() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.unquoted.hasSource
}

// mayBePart reports whether a word may be a part of its value. In a sourced file, any word may be. A function and a script that runs
// by itself are written for a shell, so there only a suspect word may be.
func (m *Masker) mayBePart(w unassignedWord, l *unquotedLine) bool {
	isKnown := m.isProgramOrAssigned(w.text) || (w.isVariable && isVariableName(w.text))
	return (w.isSuspect || l.isSetting()) && !isKnown && !l.hasAsCode(w.text)
}

func (m *Masker) isProgramOrAssigned(word string) bool {
	return word == "" || m.settings.assigned[word] || isKnownProgram([]string{word})
}

// isVariableName reports whether a word is a variable of the shell or of firedrill, or is like VAULT_TOKEN: in capitals, with an
// underscore and a common word.
func isVariableName(word string) bool {
	if slices.Contains(shellVariables, word) || strings.HasPrefix(word, "FIREDRILL_") {
		return true
	}
	parts := strings.Split(word, "_")
	isCommon := func(part string) bool {
		return (len(part) > 2 && allowlist.IsUsual(part)) || meaningOf(part).isDoubtful
	}
	return len(parts) > 1 && word == strings.ToUpper(word) && slices.ContainsFunc(parts, isCommon)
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
