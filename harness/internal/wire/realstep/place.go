package realstep

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

// placeMark begins the argument that has a place. No ordinary argument has its first character.
const placeMark = "\036place="

// WithPlace adds its place in the runbook to the call of one of etcd's tools. place may be "".
func WithPlace(c operation.Call, place string) operation.Call {
	if place != "" {
		c.Args = append(slices.Clone(c.Args), placeMark+place)
	}
	return c
}

// CutPlace is the inverse of WithPlace. It never takes the first argument, which is the tool.
func CutPlace(c operation.Call) (_ operation.Call, place string) {
	last := len(c.Args) - 1
	if c.Verb == "tool" && last > 0 && strings.HasPrefix(c.Args[last], placeMark) {
		place = strings.TrimPrefix(c.Args[last], placeMark)
		c.Args = c.Args[:last]
	}
	return c, place
}
