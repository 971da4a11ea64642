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
		`bad substitution|No such file|Permission denied|Is a directory|Directory nonexistent|ambiguous redirect)`)
	// restOfError matches an error of dash without its prefix. dash writes the prefix first, so another process may come between.
	restOfError = lazyregexp.New(`^\S+\r?: (?:not found|parameter not set)`)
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
	for line := range strings.SplitSeq(output, `\n`) { // see echoFilter.apply
		if parts := shellError.FindStringSubmatch(line); parts != nil {
			part := func(name string) string { return parts[shellError.SubexpIndex(name)] }
			number, _ := strconv.Atoi(part("line")) // 0 is no line
			m.lastError = location.Frame{File: strings.Clone(cmp.Or(part("source"), part("file"))), Line: number}
			line = strings.ReplaceAll(part("rest"), parts[1], "")
		} else if !restOfError.MatchString(line) {
			continue
		}
		for i, word := range missingWord.FindAllStringSubmatch(line, maxWords) {
			if m.learnMissing(word[1], m.lastError) && i > 0 {
				m.remember(secret{text: word[0]}) // it is joined to the error before it, so it is no word of its own
			}
		}
	}
}

// learnMissing masks a missing word from now on if it may be a part of a value, and also the other words of that value. It reports
// whether it may be.
func (m *Masker) learnMissing(name string, at location.Frame) (isPart bool) {
	if m.isProgramOrVariable(name) || strings.HasPrefix(name, "./") || strings.HasPrefix(name, "../") {
		return false
	}
	isPart = at.File != "" && m.isOfValueAt(name, path.Base(at.File), at.Line)
	for _, use := range m.unquoted.files { // the place may be unknown, or be that of an eval
		for _, l := range use.lines {
			if !slices.ContainsFunc(l.words, func(w unassignedWord) bool { return w.text == name && m.mayBePart(w, l, use) }) {
				continue
			}
			isPart = true
			for _, w := range l.words {
				isArgument := strings.HasPrefix(w.text, "-") || strings.Contains(w.text, "/")
				if !w.isVariable && !isArgument && m.mayBePart(w, l, use) {
					m.learnUncommonPart(w.text)
				}
			}
		}
	}
	if isPart {
		m.learnPart(name)
	}
	return isPart
}

// isOfValueAt reports whether a word that is missing in a line of a file may be a part of a value. That needs no prediction of how
// the shell splits and expands the value: it is so in a file that may be sourced, unless the line shows the word as code.
func (m *Masker) isOfValueAt(name, file string, number int) bool {
	use := m.unquoted.use(file)
	if !use.isRead {
		mayBeComputed := m.unquoted.unread[computedSource] && !shellscan.IsShell(strings.TrimPrefix(file, "-")) && !m.vocabulary.WasAdded(name)
		return use.isSourced || use.hasOnlySettings || descriptor.MatchString(file) || mayBeComputed
	}

	// The file on the host may be rendered, or be another one with that name.
	mayDiffer := use.mayBeSourced() && (use.isTemplate || envFile.MatchString(file))
	isOfValue := mayDiffer
	for _, l := range use.lines {
		if l.number != number && !mayDiffer {
			continue
		}
		if l.hasAsCode(name) {
			return false
		}
		hasSuspect := slices.ContainsFunc(l.words, func(w unassignedWord) bool { return w.isSuspect })
		isOfValue = isOfValue || l.evaluates || hasSuspect || (use.mayBeSourced() && !l.isInFunction)
	}
	return isOfValue
}

// LearnSourced declares that a shell has sourced a file, and runs this command of it. The evidence quotes such a file. A shell
// reports no error for a variable without `set -u`, or for a file that it can create, so these words are masked from now on.
func (m *Masker) LearnSourced(file, command string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	use := m.unquoted.noteSourced(path.Base(file))
	if words := m.unassignedIn(command, false); len(words) > 0 && (!use.isRead || use.isTemplate) {
		use.add(unquotedLine{text: command, words: words})
	}
	for _, l := range use.lines[use.learned:] {
		for _, w := range l.words {
			if !l.isInFunction && (w.isSuspect || (w.isVariable && use.hasOnlySettings)) && m.mayBePart(w, l, use) {
				m.learnUncommonPart(w.text)
			}
		}
	}
	use.learned = len(use.lines)
}

// mayBePart reports whether a word may be a part of its value. In a sourced file, any word may be. A function and a script that runs
// by itself are written for a shell, so there only a suspect word may be.
func (m *Masker) mayBePart(w unassignedWord, l unquotedLine, use *fileUse) bool {
	return (w.isSuspect || (use.mayBeSourced() && !l.isInFunction)) && !m.isProgramOrVariable(w.text) && !l.hasAsCode(w.text)
}

// isProgramOrVariable reports whether a word is known as a program or a variable, apart from its use in a value.
func (m *Masker) isProgramOrVariable(word string) bool {
	return word == "" || m.settings.assigned[word] || isVariableName(word) || isKnownProgram([]string{word})
}

// isVariableName reports whether a word is a variable of the shell or of firedrill, or is like VAULT_TOKEN: in capitals, with an
// underscore and a common word.
func isVariableName(word string) bool {
	if slices.Contains(shellVariables, word) || strings.HasPrefix(word, "FIREDRILL_") {
		return true
	}
	parts := strings.Split(word, "_")
	isCommon := func(part string) bool { return allowlist.IsUsual(part) || meaningOf(part).isDoubtful }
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
