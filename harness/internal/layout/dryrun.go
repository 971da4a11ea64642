package layout

import (
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// LoadForDryRun is like Load, but accepts a user's directory whose problems only prevent a drill. They are then in the cluster's
// Obstacles field.
func (v Variant) LoadForDryRun(name string, members int, etcdArgs []string) (*Cluster, error) {
	cluster, err := v.Load(name, members, etcdArgs)
	if found, ok := errors.AsType[*Obstacles](err); ok && found.AllowsDryRun() && !slices.Contains(Builtins, name) {
		found.Cluster.Obstacles = found
		return found.Cluster, nil
	}
	return cluster, err
}

// View is like LoadForDryRun, but its callers share one cluster through the cache. So they must not change it.
func (v Variant) View(name string, members int, etcdArgs []string) (*Cluster, error) {
	inputs := []any{v.Engine, v.TLS, v.Addresses, v.Nodes, members, etcdArgs}
	return memo.Get(v.Cache, name, inputs, func() (*Cluster, error) { return v.LoadForDryRun(name, members, etcdArgs) })
}
