package realstep

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

// placeMark is the prefix of an extra argument that carries a runbook location, such as "restore.sh:12". It starts with a
// control character, so that it cannot match an ordinary argument.
const placeMark = "\036place="

// WithPlace appends a runbook location to the call of an etcd tool. It does nothing if place is "".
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
