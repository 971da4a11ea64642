package shellscan

import (
	"path/filepath"
	"slices"
)

// Defines reports whether the script has defined a function or an alias so far.
func (s *Shell) Defines(name string) bool { return len(s.functions[name]) > 0 }

// Wrapped reports whether a wrapper such as sudo or `command` starts the current command, which therefore cannot be a shell
// function.
func (s *Shell) Wrapped() bool { return s.inWrapper }

// Doubtful reports whether the current command was expanded with an empty variable that has a value in another branch, such as
// `$tool restore` after `tool=""`. The Shell also reports the command with the non-empty value.
func (s *Shell) Doubtful() bool { return s.doubtful }

// Guarded reports whether the current command depends on a condition that tests whether a program exists.
func (s *Shell) Guarded(program string) bool { return slices.Contains(s.guards, program) }

// Ignored reports whether `|| true` follows the current command itself. That says nothing about the commands of a function or a
// script that it calls.
func (s *Shell) Ignored() bool { return s.current != nil && s.current == s.ignored }

// noteSought records the program that a command such as `command -v` asks for.
func (s *Shell) noteSought(name string, args []string) {
	var programs []string
	switch name {
	case "which", "type", "hash":
		programs = Operands(args)
	case "command":
		programs = Values(args, "-v", "-V")
	case "[", "test":
		programs = Values(args, "-x", "-f", "-e")
	}
	for _, program := range programs {
		s.sought = append(s.sought, filepath.Base(program))
	}
}

// condition analyzes a condition by calling read. The programs whose existence it tests are Guarded until leave is called.
func (s *Shell) condition(read func()) (leave func()) {
	outer := s.guards
	from := len(s.sought)
	read()
	s.guards = slices.Concat(outer, s.sought[from:])
	return func() { s.guards = outer }
}
