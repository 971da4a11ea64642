package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines all begin like an assignment or a comment, or are `set -a` or `umask`.
	onlySettings = lazyregexp.New(`^(?:(?:[ \t]*(?:set [-+](?:a|o allexport)|umask \d+)?[ \t]*(?:#.*)?|` + beforeName + `\w+=.*)(?:\n|$))*$`)
	// sourceCommand captures the base name of the file that a command sources, or the sign that begins a computed one.
	sourceCommand = lazyregexp.New(`(?m)(?:^|[;&|{("']|\b(?:then|else|do) )[ \t]*(?:\.|source)[ \t]+` +
		`(?:(<)\(|(?:\S*\$\([^)]*\))?(?:[^\s;&|]*/)?["']?(\$|[\w.-]+))`)
	// evaluatesText matches a line that reads assignments from a command, as in `export $(cat .env)`.
	evaluatesText = lazyregexp.New(`\b(?:eval|export) +"?\$\(`)
	// descriptor matches the base name of /dev/fd/63, which is what `. <(COMMAND)` reads.
	descriptor = lazyregexp.New(`^\d+$`)
)

// systemSources are the files of Debian and of Python's venv that scripts source. They have none of the user's values.
var systemSources = []string{"activate", "init-functions", "os-release", "profile"}

// The names of sources that are not files with a literal name.
const (
	computedSource = "$"
	evaluatedText  = "eval" // as dash's errors have it
)

// fileUse says what is known about the files with one base name. Errors and traces do not have their paths in the user's project.
type fileUse struct {
	isRead          bool
	isTemplate      bool // its lines may have other numbers on the host
	isScript        bool // it has #!, or is the runbook
	hasOnlySettings bool
	isSourced       bool // by a command in the user's files, or as a trace has shown
	lines           []unquotedLine
	learned         int // how many of them LearnSourced has seen
}

// maxUnquotedLines limits the lines that are kept for one name.
const maxUnquotedLines = 1000

func (use *fileUse) add(l unquotedLine) {
	if len(use.lines) < maxUnquotedLines {
		use.lines = append(use.lines, l)
	}
}

func (use *fileUse) mayBeSourced() bool { return !use.isScript || use.hasOnlySettings || use.isSourced }

// unquotedFiles knows which of the user's files may be sourced, and has their assignments.
type unquotedFiles struct {
	files    map[string]*fileUse
	unread   map[string]bool // the sources that are not among the user's files; they may be decrypted on a host
	runbooks []string        // their texts
}

func (u *unquotedFiles) use(name string) *fileUse {
	if u.files == nil {
		u.files = map[string]*fileUse{}
		u.unread = map[string]bool{}
	}
	if u.files[name] == nil {
		u.files[name] = &fileUse{hasOnlySettings: envFile.MatchString(name)}
	}
	return u.files[name]
}

func (u *unquotedFiles) noteFile(fileName, text string) *fileUse {
	name, isTemplate := strings.CutSuffix(fileName, ".j2")
	use := u.use(name)
	isScript := strings.HasPrefix(text, "#!") || slices.Contains(u.runbooks, text)
	use.isScript = isScript && (use.isScript || !use.isRead)
	use.isRead = true
	use.isTemplate = use.isTemplate || isTemplate
	use.hasOnlySettings = use.hasOnlySettings || onlySettings.MatchString(text)
	delete(u.unread, name)
	return use
}

// noteSourceCommands notes what the commands in a text source or evaluate.
func (u *unquotedFiles) noteSourceCommands(text string) {
	if strings.Contains(text, "$(") && evaluatesText.MatchString(text) {
		u.noteSourced(evaluatedText)
	}
	if strings.Contains(text, ". ") || strings.Contains(text, "source") {
		for _, command := range sourceCommand.FindAllStringSubmatch(text, -1) {
			u.noteSourced(strings.Clone(command[1] + command[2]))
		}
	}
}

func (u *unquotedFiles) noteSourced(name string) *fileUse {
	use := u.use(name)
	use.isSourced = true
	if !use.isRead && !slices.Contains(systemSources, name) {
		u.unread[name] = true
	}
	return use
}

func (u *unquotedFiles) hasUnreadSource() bool { return len(u.unread) > 0 }
