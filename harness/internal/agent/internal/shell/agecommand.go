//go:build linux

package shell

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
)

// ageMember implements firedrill-age. Before a drill's cluster first starts, it makes a freshly restored "member" directory
// resemble that of a long-running member:
//
//	firedrill-age log DIR   see ageing.Age
//	firedrill-age all DIR   see ageing.AgeAndCompact
func ageMember(_ context.Context, c call) error {
	verbs := map[string]func(string) error{"log": ageing.Age, "all": ageing.AgeAndCompact}
	if len(c.args) != 2 || verbs[c.args[0]] == nil {
		return usageError("firedrill-age log|all DIR")
	}
	return verbs[c.args[0]](c.path(c.args[1]))
}
