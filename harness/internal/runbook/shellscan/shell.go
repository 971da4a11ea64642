package shellscan

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	maxStatements = 100_000 // the limit on statements visited; a function's body counts again for each call
	maxDepth      = 40      // the limit on nested functions and scripts

	maxExactStatements = 2000 // after this many statements, functions are read with callOnce
)

// Observer supplies a Shell with files and environment variables, and is notified of what the script does.
type Observer interface {
	// Read returns the text of a file, by its absolute path.
	Read(path string) (string, error)
	// Inherited returns the value of a variable that the script has not set.
	Inherited(name string) (value string, set bool)
	// Runs is called for each command that is not a function and does not change the shell's state. If it returns true, the
	// Shell continues into the wrapped command or the started script.
	Runs(argv []string) (follow bool)
	// Writes is called for the file of a redirection, and for the files that find deletes.
	Writes(by, path string)
	// Skips is called for a script in another language, or with a syntax error.
	Skips(*Script)
}

// Shell simulates a script without executing anything, and reports its commands to an Observer.
type Shell struct {
	observer  Observer
	dir       string // the directory of the first script
	variables *store
	locals    variables              // values that the current function's `local` has hidden
	functions map[string][]*function // all definitions of each function, because branches may define it differently
	printed   map[*syntax.CmdSubst]string
	input     input  // the standard input of the current command
	output    string // the standard output of the last command

	script     *Script  // the file being read; nil for a string, such as the argument of sh -c
	active     []string // files that are being read
	depth      int
	statements int
	computed   bool // see Computed
	doubtful   bool // see Doubtful
	inWrapper  bool // see Wrapped

	sought, guards []string // see noteSought and Guarded

	current, ignored *syntax.Stmt // the statement being read, and the last one whose failure is ignored
}

// input is a command's standard input: a text, or a file.
type input struct{ text, file string }

// Script is a file with its text.
type Script struct{ Path, Text string }

// New returns a shell. A script whose directory is not known is looked for in dir.
func New(dir string, o Observer) *Shell {
	return &Shell{observer: o, dir: dir, variables: newStore(), functions: map[string][]*function{}, printed: map[*syntax.CmdSubst]string{}}
}

// Start reads a program in the language that its #! line names.
func (s *Shell) Start(file *Script, args ...string) {
	s.variables.set("0", file.Path)
	s.variables.set("@", args...)
	if IsShell(Interpreter(file.Text)) {
		s.Source(file)
	} else {
		s.observer.Skips(file)
	}
}

// Remote simulates a command that ssh runs on another host. The command inherits the current input, but no variables. If
// command is empty, commands are read from the input. Functions remain defined, because scripts often send them along with
// `declare -f`.
func (s *Shell) Remote(command string) {
	local := s.variables
	s.variables = newStore()
	defer func() { s.variables = local }()

	s.subshell(func() {
		if command == "" {
			s.readInput()
		} else {
			s.inline(command)
		}
	})
}

// Interpreter returns the name of the program that a #! line starts.
func Interpreter(text string) string {
	line, ok := strings.CutPrefix(words.FirstLine(text), "#!")
	for argv := strings.Fields(line); ok && len(argv) > 0; {
		w, wraps := Unwrap(argv)
		if !wraps || w.kind == shell {
			return filepath.Base(argv[0])
		}
		argv = w.Argv
	}
	return ""
}

// Source reads a shell script, and keeps its variables and functions.
func (s *Shell) Source(file *Script) {
	parsed := parseAny(file.Text)
	if parsed == nil {
		s.observer.Skips(file)
		return
	}
	s.active = append(s.active, file.Path)
	s.within(file, parsed)
	s.active = s.active[:len(s.active)-1]
}

// inline reads the commands in a string.
func (s *Shell) inline(text string) {
	if parsed := parseAny(text); parsed != nil {
		s.within(nil, parsed)
	}
}

func (s *Shell) within(file *Script, node syntax.Node) {
	if s.depth == maxDepth {
		return
	}
	outer := s.script
	s.script = file
	s.depth++
	s.walk(node)
	s.script = outer
	s.depth--
}

// open returns a script by the name that a command gives it, or nil.
func (s *Shell) open(name string) *Script {
	path := s.Absolute(name)
	if _, known, hasUnknown := strings.CutLast(path, Unknown); hasUnknown {
		path = filepath.Join(s.dir, known)
	}
	if slices.Contains(s.active, path) {
		return nil
	}
	text, err := s.observer.Read(path)
	if err != nil {
		return nil
	}
	return &Script{path, text}
}

// Uncalled analyzes the functions that have not been called so far.
func (s *Shell) Uncalled() {
	for _, name := range slices.Sorted(maps.Keys(s.functions)) {
		for _, f := range s.functions[name] {
			if !f.called {
				s.subshell(func() { s.call(f, []string{Unknown, Unknown, Unknown}) })
			}
		}
	}
}

// Computed reports whether any command had an unknown name, and so might have called any function.
func (s *Shell) Computed() bool { return s.computed }

// Exhausted reports whether the script has too many commands to follow them all.
func (s *Shell) Exhausted() bool { return s.statements > maxStatements }
