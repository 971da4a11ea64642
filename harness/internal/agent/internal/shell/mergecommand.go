//go:build linux

package shell

import (
	"context"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
)

// mergeIntoMember implements firedrill-merge, which adds to a freshly restored "member" directory:
//
//	firedrill-merge auth DIR DATABASE     see ageing.MergeAuth
//	firedrill-merge keys DIR DATABASE     see ageing.MergeKeys
//	firedrill-merge admin DIR USER:HASH   see ageing.AddAdmin
func mergeIntoMember(_ context.Context, c call) error {
	const usage = "firedrill-merge auth|keys DIR DATABASE, or firedrill-merge admin DIR USER:HASH"
	if len(c.args) != 3 {
		return usageError(usage)
	}
	dir := c.path(c.args[1])
	switch c.args[0] {
	case "auth":
		return ageing.MergeAuth(dir, c.path(c.args[2]))
	case "keys":
		return ageing.MergeKeys(dir, c.path(c.args[2]))
	case "admin":
		user, hash, _ := strings.Cut(c.args[2], ":")
		return ageing.AddAdmin(dir, user, hash)
	}
	return usageError(usage)
}
