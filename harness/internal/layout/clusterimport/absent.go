package clusterimport

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// absentInGNU matches the usual messages, which need no further command.
var absentInGNU = lazyregexp.New(`: (No such file or directory|Not a directory)$`)

// absentPaths cannot exist on any node. The first fails with ENOENT, and the second with ENOTDIR.
var absentPaths = []string{"/proc/0/absent", "/dev/null/absent"}

// isAbsent reports whether a command has failed because its path does not exist. Programs word that differently, so the error is
// compared with what the same command says about absentPaths. Unlike `test -e`, this tells a missing file from an unreadable one.
func (s *shell) isAbsent(c command, name string, a answer) bool {
	if absentInGNU.MatchString(a.complaint) {
		return true
	}
	message, isAboutPath := withoutPath(a.complaint, name)
	if !isAboutPath {
		return false
	}

	if s.absentMessages[c] == nil {
		for _, absent := range absentPaths {
			known, _ := withoutPath(s.send(c.with(absent)).complaint, absent)
			s.absentMessages[c] = append(s.absentMessages[c], known)
		}
	}
	return slices.Contains(s.absentMessages[c], message)
}

// withoutPath returns the last line of an error without quotes and without a path, and reports whether it had that path.
func withoutPath(complaint, name string) (message string, found bool) {
	before, after, found := strings.Cut(withoutQuote.Replace(words.LastLine(complaint)), withoutQuote.Replace(name))
	return before + after, found
}
