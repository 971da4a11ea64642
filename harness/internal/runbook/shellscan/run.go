package shellscan

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// Run simulates a command that is not a shell function. Nothing is executed.
func (s *Shell) Run(argv []string) {
	if len(argv) == 0 {
		return
	}
	s.noteSought(argv[0], argv[1:])
	if s.builtin(argv[0], argv[1:]) {
		return
	}
	name := filepath.Base(argv[0])
	args := argv[1:]
	w, wraps := Unwrap(argv)
	follow := s.observer.Runs(argv)
	switch output, prints := s.prints(name, args); {
	case !follow:
	case prints:
		s.output = output
		return
	case wraps && w.Host == "" && w.Container == "":
		s.output = Unknown
		s.subshell(func() { s.wrapped(w) })
		return
	case name == "find":
		s.find(args)
		return
	default:
		s.computed = s.computed || strings.Contains(name, Unknown)
		s.start(argv)
	}
	s.output = Unknown
}

// builtin simulates a builtin that changes the shell's state or prints nothing. It returns false for any other command.
func (s *Shell) builtin(name string, args []string) bool {
	switch name {
	case ":", "true", "false", "[", "test", "exit", "return":
	case "cd", "pushd":
		s.variables.set("PWD", s.Absolute(cmp.Or(Last(Operands(args)), Unknown)))
		if slices.Contains(args, "-") {
			s.variables.set("PWD", Unknown)
		}
	case "popd":
		s.variables.set("PWD", Unknown)
	case "eval":
		s.inline(strings.Join(args, " "))
	case "alias":
		for _, arg := range args {
			alias, text, ok := strings.Cut(arg, "=")
			if parsed := parseAny(text + ` "$@"`); ok && parsed != nil && len(parsed.Stmts) > 0 {
				s.define(alias, &function{body: &syntax.Stmt{Cmd: &syntax.Block{Stmts: parsed.Stmts}}})
			}
		}
	case "trap":
		if handler := trapHandler(args); handler != "" {
			s.subshell(func() { s.inline(handler) })
		}
	case ".", "source":
		if len(args) == 0 {
			break
		}
		if file := s.open(args[0]); file != nil {
			s.Source(file)
		}
	case "read", "mapfile", "readarray", "getopts":
		for _, variable := range append(Operands(args), "OPTARG") {
			s.variables.set(variable, Unknown)
		}
	case "set":
		if at := slices.Index(args, "--"); at >= 0 {
			s.variables.set("@", args[at+1:]...)
		}
	case "shift":
		n, _ := strconv.Atoi(cmp.Or(Last(args), "1"))
		var shifted [][]string
		for _, all := range s.variables.of("@") {
			shifted = with(shifted, all[min(max(n, 0), len(all)):])
		}
		s.variables.put("@", shifted)
	default:
		return false
	}
	return true
}

// prints simulates the output of harmless commands, such as echo and dirname, that scripts use to compute paths and commands.
func (s *Shell) prints(name string, args []string) (output string, ok bool) {
	operand := cmp.Or(Last(Operands(args)), Unknown)
	switch {
	case name == "echo":
		return strings.Join(args, " "), true
	case name == "printf" && len(args) > 1 && args[0] == "-v":
		s.variables.set(args[1], Unknown)
		return "", true
	case name == "printf" && len(args) > 0:
		text, _, err := expand.Format(&expand.Config{}, args[0], append([]string{}, args[1:]...))
		return known(text, err), true
	case name == "cat" && len(args) == 0:
		return cmp.Or(s.input.text, Unknown), true
	case name == "pwd":
		return s.Latest("PWD"), true
	case name == "dirname" && operand != Unknown:
		return filepath.Dir(operand), true
	case name == "readlink" || name == "realpath":
		if target, err := filepath.EvalSymlinks(s.Absolute(operand)); err == nil && strings.HasPrefix(operand, s.dir) {
			return target, true // the runbook may be a symlink, with its libraries next to the target
		}
		return s.Absolute(operand), true
	case name == "which" || name == "type" || (name == "command" && len(args) > 0 && strings.EqualFold(args[0], "-v")):
		return operand, true
	}
	return "", false
}

// wrapped reads the command, the string, the file or the input that a wrapper runs.
func (s *Shell) wrapped(w Wrapping) {
	for _, assignment := range w.Env {
		variable, value, _ := strings.Cut(assignment, "=")
		s.variables.set(variable, value)
	}
	if w.kind == shell || w.ReadsInput {
		s.variables.set("@", w.Params...)
	}
	switch {
	case w.Script != "":
		s.inline(w.Script)
	case w.File != "":
		if file := s.open(w.File); file != nil {
			s.variables.set("0", file.Path)
			s.Source(file)
		}
	case w.ReadsInput:
		s.readInput()
	case len(w.Argv) == 0:
	case w.Name == "xargs":
		items := strings.Fields(cmp.Or(s.input.text, Unknown))
		if mark := w.Value("-I"); mark != "" {
			s.Run(replaced(w.Argv, mark, Last(items)))
		} else {
			s.Run(slices.Concat(w.Argv, items))
		}
		return
	default:
		s.inWrapper = true
		s.Run(w.Argv)
		return
	}
	s.output = Unknown
}

// readInput reads the current input as commands.
func (s *Shell) readInput() {
	in := s.input
	s.input = input{text: Unknown}
	if in.file == "" {
		s.inline(in.text)
	} else if file := s.open(in.file); file != nil {
		s.Source(file)
	}
}

// find simulates the -exec and -delete actions of find(1). The simulated output is one unknown file in the last directory
// searched.
func (s *Shell) find(args []string) {
	found := Unknown
	for _, dir := range args {
		if dir == "-L" || dir == "-H" || dir == "-P" {
			continue
		}
		if strings.HasPrefix(dir, "-") {
			break
		}
		found = filepath.Join(dir, Unknown)
		if slices.Contains(args, "-delete") {
			s.observer.Writes("find", found)
		}
		for _, action := range findActions(args, found) {
			s.Run(action)
		}
	}
	s.output = found
}

// start reads a script that is started by its path, or by its interpreter.
func (s *Shell) start(argv []string) {
	if name := strings.TrimRight(filepath.Base(argv[0]), "0123456789."); slices.Contains([]string{"python", "perl", "ruby", "node"}, name) {
		if scripts := Operands(argv[1:]); len(scripts) > 0 {
			if file := s.open(scripts[0]); file != nil {
				s.observer.Skips(file)
			}
		}
		return
	}
	if !strings.Contains(argv[0], "/") {
		return
	}
	if file := s.open(argv[0]); file != nil {
		s.subshell(func() {
			if strings.HasPrefix(file.Text, "#!") {
				s.Start(file, argv[1:]...)
				return
			}
			s.variables.set("0", file.Path)
			s.variables.set("@", argv[1:]...)
			s.Source(file)
		})
	}
}
