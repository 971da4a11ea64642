package layout

import (
	"errors"
	"slices"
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
