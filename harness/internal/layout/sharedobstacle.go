package layout

import (
	"errors"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// sharedObstacle is a configuration problem that several nodes have. It is reported once, with the first node's error.
type sharedObstacle struct {
	first  error
	others []string // the host names of the other nodes
}

func (s *sharedObstacle) Error() string {
	text := s.first.Error()
	problem, _ := hint.Cut(text)
	return problem + " (also on " + words.And(s.others) + ")" + text[len(problem):]
}

func (s *sharedObstacle) Unwrap() error { return s.first }

// addOnce adds a problem to the list. If another node already has the same problem, it only adds this node's name to that
// entry.
func (o *Obstacles) addOnce(err error) {
	host, pattern := o.withoutHost(err)
	for i, old := range o.List {
		known, isShared := errors.AsType[*sharedObstacle](old)
		if !isShared {
			known = &sharedObstacle{first: old}
		}
		if known.first.Error() == err.Error() {
			return
		}

		knownHost, knownPattern := o.withoutHost(known.first)
		if knownPattern == pattern && knownHost != host && !slices.Contains(known.others, host) {
			known.others = append(known.others, host)
			o.List[i] = known
			return
		}
	}
	o.List = append(o.List, err)
}

// nameOrLine matches a word that may be a host's name or address, and the line's number in FILE:LINE.
var nameOrLine = lazyregexp.New(`:\d+: |[\w.-]+`)

// withoutHost returns the first node that an error names, and the problem without that name, addresses and line numbers.
func (o *Obstacles) withoutHost(err error) (host, pattern string) {
	problem, _ := hint.Cut(err.Error())
	pattern = nameOrLine.ReplaceAllStringFunc(problem, func(word string) string {
		if host == "" && slices.Contains(o.hostnames, word) {
			host = word
		}
		if word == host {
			return "HOST"
		}
		if IsAddress(word) || strings.HasPrefix(word, ":") {
			return "*"
		}
		return word
	})
	return host, pattern
}
