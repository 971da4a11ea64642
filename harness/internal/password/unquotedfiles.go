package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment, or are `set -a` or `umask`.
	onlySettings = lazyregexp.New(`^(?:(?:[ \t]*(?:set [-+](?:a|o allexport)|umask \d+)?[ \t]*(?:#.*)?|` + beforeName + `\w+=.*)(?:\n|$))*$`)
	// sourceCommand captures the base name of the file that a command sources.
	sourceCommand = lazyregexp.New(`(?m)(?:^|[;&|{("']|\b(?:then|else|do) )[ \t]*(?:\.|source)[ \t]+(?:[^\n;&|]*/)?["']?([\w.-]+)`)
	// descriptor matches the base name of /dev/fd/63, which is what `. <(COMMAND)` reads.
	descriptor = lazyregexp.New(`^\d+$`)
)

// unquotedLine is a line that has unassigned words, or that evaluates the output of a command.
type unquotedLine struct {
	file   string // the base name, as errors and traces have it
	number int
	text   string
	words  []unassignedWord
}

// fileUse says what is known about the files with one base name.
type fileUse struct {
	isRead          bool
	isScript        bool // it has #!, or is the runbook
	hasOnlySettings bool
	isSourced       bool // by a command in the user's files, or as a trace has shown
	hasRun          bool // see isFirstCommandOf
}

// unquotedFiles has the unquotedLines of the user's files, and knows which files may be sourced.
type unquotedFiles struct {
	lines    []unquotedLine
	files    map[string]*fileUse
	runbooks []string // their texts
}

// maxUnquotedLines limits the lines of one file that are kept, because each error is compared with all of them.
const maxUnquotedLines = 1000

func (u *unquotedFiles) add(l unquotedLine) {
	if n := len(u.lines); n < maxUnquotedLines || u.lines[n-maxUnquotedLines].file != l.file {
		l.text = strings.Clone(l.text) // it must not keep all of the file in memory
		u.lines = append(u.lines, l)
	}
}

func (u *unquotedFiles) use(name string) *fileUse {
	if u.files == nil {
		u.files = map[string]*fileUse{}
	}
	if u.files[name] == nil {
		u.files[name] = new(fileUse)
	}
	return u.files[name]
}

func (u *unquotedFiles) noteFile(name, text string) {
	isScript := strings.HasPrefix(text, "#!")
	for _, runbook := range u.runbooks {
		isScript = isScript || text == runbook
	}
	use := u.use(name)
	use.isScript = isScript && (use.isScript || !use.isRead)
	use.isRead = true
	use.hasOnlySettings = use.hasOnlySettings || envFile.MatchString(name) || onlySettings.MatchString(text)
}

// noteSourceCommands notes the files that the commands in a text source.
func (u *unquotedFiles) noteSourceCommands(text string) {
	if !strings.Contains(text, ". ") && !strings.Contains(text, "source") {
		return
	}
	for _, command := range sourceCommand.FindAllStringSubmatch(text, -1) {
		u.noteSourced(strings.Clone(command[1]))
	}
}

func (u *unquotedFiles) noteSourced(name string) { u.use(name).isSourced = true }

func (u *unquotedFiles) hasOnlySettings(name string) bool {
	return u.use(name).hasOnlySettings || envFile.MatchString(name)
}

func (u *unquotedFiles) mayBeSourced(name string) bool {
	use := u.use(name)
	return !use.isScript || use.hasOnlySettings || use.isSourced
}

// isUnreadSource reports whether a file is sourced, and is not among the user's files. It may have been decrypted on the host.
func (u *unquotedFiles) isUnreadSource(name string) bool {
	use := u.use(name)
	return !use.isRead && (use.isSourced || envFile.MatchString(name) || descriptor.MatchString(name))
}

// isFirstCommandOf reports whether this is its first call for a file.
func (u *unquotedFiles) isFirstCommandOf(name string) bool {
	use := u.use(name)
	isFirst := !use.hasRun
	use.hasRun = true
	return isFirst
}
