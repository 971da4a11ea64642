package password

import (
	"path"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// nameBeforeValue captures the name in NAME=, also in a comment and in ${NAME:=VALUE}.
	nameBeforeValue = lazyregexp.New(`(?:^|[^\w=,-])(\w+):?=`)
	fileName        = lazyregexp.New(`[\w.][\w.-]*`)
)

// sourcedFiles finds the variables of the files that the user's scripts source. An output may have their assignments without any
// prompt, as with `set -v` or `env`. Files are identified by their base names, because a path may depend on the host.
type sourcedFiles struct {
	isSourced map[string]bool
	files     map[string][]settingsFile
	variables map[string]bool // of the sourced files; true if a value may have several lines
}

type settingsFile struct {
	variables    []string
	mayHaveLines bool
}

// addFile notes the variables of a file.
func (s *sourcedFiles) addFile(name, text string, tree *syntax.File) {
	if name == "" {
		return
	}
	f := settingsFile{mayHaveLines: mayAssignLines(tree)}
	for _, match := range nameBeforeValue.FindAllStringSubmatch(text, -1) {
		f.variables = append(f.variables, strings.Clone(match[1]))
	}

	s.init()
	name = path.Base(name)
	s.files[name] = append(s.files[name], f)
	if s.isSourced[name] {
		s.addVariables(f)
	}
}

// mayAssignLines reports whether a file may assign a value that has several lines.
func mayAssignLines(tree *syntax.File) bool {
	for node := range syntax.Preorder(tree) {
		switch n := node.(type) {
		case *syntax.ParamExp, *syntax.CmdSubst, *syntax.Redirect:
			return true
		case *syntax.SglQuoted:
			if n.Dollar {
				return true
			}
		case *syntax.Assign:
			if n.Pos().Line() != n.End().Line() {
				return true
			}
		}
	}
	return false
}

// addScript notes the files that a script sources, also by a variable that it assigns.
func (s *sourcedFiles) addScript(script string, tree *syntax.File) {
	values := map[string]string{}
	for node := range syntax.Preorder(tree) {
		switch n := node.(type) {
		case *syntax.Assign:
			if n.Name != nil && n.Value != nil {
				values[n.Name.Value] = sourceOf(script, n.Value)
			}
		case *syntax.CallExpr:
			if len(n.Args) < 2 || (n.Args[0].Lit() != "." && n.Args[0].Lit() != "source") {
				continue
			}
			for _, word := range fileName.FindAllString(sourceOf(script, n.Args[1]), -1) {
				s.markSourced(word)
				s.markSourced(fileName.FindAllString(values[word], -1)...)
			}
		}
	}
}

func (s *sourcedFiles) markSourced(names ...string) {
	s.init()
	for _, name := range names {
		if s.isSourced[name] {
			continue
		}
		s.isSourced[name] = true
		for _, f := range s.files[name] {
			s.addVariables(f)
		}
	}
}

func (s *sourcedFiles) addVariables(f settingsFile) {
	for _, name := range f.variables {
		s.variables[name] = s.variables[name] || f.mayHaveLines
	}
}

func (s *sourcedFiles) init() {
	if s.files == nil {
		*s = sourcedFiles{isSourced: map[string]bool{}, files: map[string][]settingsFile{}, variables: map[string]bool{}}
	}
}

// find returns where the first value of a sourced variable begins in a line, or -1. It also reports whether a value of the line
// may continue on the next one.
func (s *sourcedFiles) find(line string) (offset int, mayContinue bool) {
	offset = -1
	if len(s.variables) == 0 || !strings.Contains(line, "=") {
		return offset, false
	}
	for _, at := range nameBeforeValue.FindAllStringSubmatchIndex(line, -1) {
		mayHaveLines, isSourced := s.variables[line[at[2]:at[3]]]
		if isSourced && offset < 0 {
			offset = at[1]
		}
		mayContinue = mayContinue || mayHaveLines
	}
	return offset, mayContinue
}
