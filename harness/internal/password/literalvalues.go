package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// nameAndFirstWord matches the start of an assignment, also of ${NAME:=VALUE}. It captures the name, the value up to the end of its
// first word, and that word. Shells and programs quote a value in different ways, but none of them changes that word.
var nameAndFirstWord = lazyregexp.New(`(\w+)(?:\[[^=\n]*\])?[+:]?=([^\w\n]*(\w*))`)

// assignmentKey identifies an assignment by the name of its variable, and by the first word on its value's first line.
type assignmentKey struct{ name, firstWord string }

// literalValues are the assignments in the user's files whose values may be secrets. An output may have one without any prompt, as
// with `set -v` or `env`. The map's value is true if the assigned value has several lines.
type literalValues map[assignmentKey]bool

// add notes an assignment, as it is written.
func (l literalValues) add(assignment string) {
	if parts := nameAndFirstWord.FindStringSubmatch(assignment); parts != nil {
		key := assignmentKey{strings.Clone(parts[1]), strings.Clone(parts[3])}
		l[key] = l[key] || strings.Contains(assignment, "\n") || strings.Contains(assignment, `\n`)
	}
}

// find returns where the first of the values begins in a line, or -1. It also reports whether one of them has more lines.
func (l literalValues) find(line string) (offset int, hasMoreLines bool) {
	offset = -1
	if len(l) == 0 || !strings.Contains(line, "=") {
		return offset, false
	}
	for _, at := range nameAndFirstWord.FindAllStringSubmatchIndex(line, -1) {
		hasLines, ok := l[assignmentKey{line[at[2]:at[3]], line[at[6]:at[7]]}]
		if ok && offset < 0 {
			offset = at[4]
		}
		hasMoreLines = hasMoreLines || hasLines
	}
	return offset, hasMoreLines
}
