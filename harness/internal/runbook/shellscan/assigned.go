package shellscan

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Assigned returns the variables that a script may set, in any branch. anyAt is the first line that may set arbitrary
// variables, as `source` does, or 0 if there is none. For a script with a syntax error, anyAt is 1.
func Assigned(text string) (names []string, anyAt int) {
	file, err := Parse("", text)
	if err != nil {
		return nil, 1
	}
	for node := range syntax.Preorder(file) {
		if n, ok := node.(*syntax.BinaryArithm); ok && n.Op == syntax.Assgn { // as in for ((i = 0; …))
			if name, ok := n.X.(*syntax.Word); ok {
				names = append(names, name.Lit())
			}
		}
	}
	for _, c := range Calls(text) {
		names = append(names, c.Sets...)
		switch c.Program {
		case "mapfile", "readarray", "getopts":
			names = append(names, c.Args...)
		case "printf":
			names = append(names, Values(c.Args, "-v")...)
		}
		computed := c.Is(Assigns) && slices.ContainsFunc(c.Args, func(arg string) bool { return strings.IndexAny(arg, "$`") == 0 })
		if anyAt == 0 && (computed || c.Program == "." || c.Program == "source" || slices.Contains(c.Wrappers, "eval")) {
			anyAt = c.Line
		}
	}
	return names, anyAt
}
