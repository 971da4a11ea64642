package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment, or are `set -a` or `umask`.
	onlySettings = lazyregexp.New(`^(?:(?:[ \t]*(?:set [-+](?:a|o allexport)|umask \d+)?[ \t]*(?:#.*)?|` + beforeName + `\w+=.*)(?:\n|$))*$`)
	// sourceCommand captures the directory and the base name of the file that a command sources, or the sign that begins a computed
	// name. It is a pattern, because the command may be in a file of any language.
	sourceCommand = lazyregexp.New(`(?:^|[;&|{(]|[ \t]["'!]|^\s*[\w*|"'-]+\)|\b(?:if|elif|then|else|do) )[ \t]*(?:\.|source)[ \t]+` +
		`(?:(<)\(|((?:\S*\$\([^)]*\))?[^\s;&|]*/)?["']?(?:[\w.-]*(\$)|([\w.-]+)))`)
	// evaluatesText matches a line that reads assignments from a command or a variable, as in `export $(cat .env)`.
	evaluatesText = lazyregexp.New(`\b(?:eval|export) +"?(?:\$\(|` + "`" + `|\$\{?\w+\}?"?(?:$|[\s;]))`)
	// evaluatesKnownText matches such a line whose command prints none of the user's values.
	evaluatesKnownText = lazyregexp.New(`\$\((?:firedrill env|ssh-agent)\b`)
	// descriptor matches the base name of /dev/fd/63, which is what `. <(COMMAND)` reads.
	descriptor = lazyregexp.New(`^\d+$`)
)

// systemSources are the files of Debian and of Python's venv that scripts source. They have none of the user's values.
var systemSources = []string{"activate", "init-functions", "os-release", "profile"}

// The names of sources that are not files with a literal name.
const (
	computedSource    = "$"
	substitutedSource = "<"    // as in `. <(COMMAND)`
	evaluatedText     = "eval" // as dash's errors have it
)

// fileUse says what is known about the files with one base name. Errors and traces do not have their paths in the user's project.
type fileUse struct {
	isRead          bool
	isScript        bool // it has #!, or is the runbook
	hasOnlySettings bool
	isSourced       bool // by a command in the user's files, or as a trace has shown
	lines           []*unquotedLine
	learned         int // how many of them LearnSourced has seen
}

func (use *fileUse) hasLineWith(command string) bool {
	return slices.ContainsFunc(use.lines, func(l *unquotedLine) bool { return strings.Contains(l.text, command) })
}

func (use *fileUse) isSource() bool { return use.isSourced || use.hasOnlySettings }

func (use *fileUse) mayBeSourced() bool { return use.isSource() || !use.isScript }

// unquotedFiles knows which of the user's files may be sourced, and has their assignments.
type unquotedFiles struct {
	files       map[string]*fileUse
	unread      map[string]bool // the sources that are not among the user's files; they may be decrypted on a host
	linesByWord map[string][]*unquotedLine
	code        allowlist.List // the words that the files have outside of values
	scripts     scriptAssignments
	hasSource   bool
	runbooks    []string // their texts
}

func (u *unquotedFiles) use(name string) *fileUse {
	if u.files == nil {
		u.files = map[string]*fileUse{}
		u.unread = map[string]bool{}
		u.linesByWord = map[string][]*unquotedLine{}
	}
	if u.files[name] == nil {
		u.files[name] = &fileUse{hasOnlySettings: envFile.MatchString(name)}
	}
	return u.files[name]
}

// maxUnquotedLines limits the lines that are kept for one file name, and for one word.
const maxUnquotedLines = 1000

func (u *unquotedFiles) add(l *unquotedLine) {
	if len(l.file.lines) >= maxUnquotedLines {
		return
	}
	l.file.lines = append(l.file.lines, l)
	for _, w := range l.words {
		if len(u.linesByWord[w.text]) < maxUnquotedLines {
			u.linesByWord[w.text] = append(u.linesByWord[w.text], l)
		}
	}
}

func (u *unquotedFiles) noteFile(fileName, text string) *fileUse {
	name := strings.TrimSuffix(fileName, ".j2")
	use := u.use(name)
	isScript := strings.HasPrefix(text, "#!") || slices.Contains(u.runbooks, text)
	use.isScript = isScript && (use.isScript || !use.isRead)
	use.isRead = true
	use.hasOnlySettings = use.hasOnlySettings || onlySettings.MatchString(text)
	delete(u.unread, name)
	return use
}

func (u *unquotedFiles) noteRunbook(text string) {
	if !strings.Contains(text, "\x00") {
		u.runbooks = append(u.runbooks, text)
		u.code.Add(text)
		u.scripts.note(text)
		u.noteSourceCommands(text)
	}
}

// noteSourceCommands notes what the commands in a file source or evaluate.
func (u *unquotedFiles) noteSourceCommands(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		if isComment(line) {
			continue
		}
		if evaluates(line) {
			u.noteSourced(evaluatedText)
		}
		for _, name := range sourcesIn(line) {
			u.noteSourced(name)
		}
	}
}

// noteNamedSources notes the files that a command sources by name. The user's files may have the command in another form: after
// the fields of a crontab, or as a template. It ignores eval and computed names, which firedrill's own commands have too.
func (u *unquotedFiles) noteNamedSources(command string) {
	for line := range strings.SplitSeq(command, "\n") {
		for _, name := range sourcesIn(line) {
			if name != computedSource && name != substitutedSource {
				u.noteSourced(name)
			}
		}
	}
}

// sourcesIn returns what a line sources: see sourceCommand.
func sourcesIn(line string) (names []string) {
	if isComment(line) || (!strings.Contains(line, ". ") && !strings.Contains(line, "source")) {
		return nil
	}
	for _, command := range sourceCommand.FindAllStringSubmatch(line, maxSourceCommands) {
		name := command[1] + command[3] + command[4]
		isBare := command[4] != "" && command[2] == "" && !strings.Contains(strings.TrimRight(name, "."), ".")
		hasNextCommand := strings.Contains(line, command[0]+";") || strings.Contains(line, command[0]+" && ")
		if !isBare || hasNextCommand || sourcesBareName(line, name) {
			names = append(names, strings.Clone(name))
		}
	}
	return names
}

// maxSourceCommands limits those that are read on one line, because each may take a parse of it.
const maxSourceCommands = 20

// sourcesBareName reports whether a line runs `source NAME`, also in ssh or sh -c. Such a name has no directory and no extension, so
// a pattern cannot tell it from a message, from prose such as "source the backup", or from jq's `. as $x` and `else . end`.
func sourcesBareName(line, name string) bool {
	return name != "as" && name != "end" && slices.ContainsFunc(shellscan.Calls(strings.TrimRight(line, "\\\r")), func(c shellscan.Call) bool {
		isSource := (c.Program == "." || c.Program == "source") && len(c.Args) > 0 && c.Args[0] == name
		return isSource && (len(c.Args) == 1 || !allowlist.IsUsual(name) || !wordOrNumber.MatchString(strings.TrimRight(c.Args[1], ".,")))
	})
}

func isComment(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "#") }

func evaluates(line string) bool {
	hasKeyword := strings.Contains(line, "eval") || strings.Contains(line, "export")
	return hasKeyword && evaluatesText.MatchString(line) && !evaluatesKnownText.MatchString(line)
}

func (u *unquotedFiles) noteSourced(name string) *fileUse {
	use := u.use(name)
	use.isSourced = true
	u.hasSource = true
	if !use.isRead && !slices.Contains(systemSources, name) {
		u.unread[name] = true
	}
	return use
}

func (u *unquotedFiles) hasUnreadSource() bool { return len(u.unread) > 0 }

// isForeign reports whether a word is in the code of none of the files, or looks like a password. Then it comes from a text that
// has not been read: from an evaluated one, a rendered template, or another file with the same name.
func (u *unquotedFiles) isForeign(word string) bool {
	return isMixedCaseSecret(word) || u.hasForeignWord(word)
}

// hasForeignWord reports whether a text has a word that is in the code of none of the files.
func (u *unquotedFiles) hasForeignWord(text string) bool {
	return allowlist.Replace(text, "", func(word string) bool { return !u.code.WasAdded(word) }) != text
}
