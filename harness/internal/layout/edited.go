package layout

import (
	"fmt"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// FlagsAfterEdit returns the Flags that a member would have if one of its files had other content. It reads the cluster again,
// and writes nothing. A built-in cluster is read without the flags that Load added to it.
func (c *Cluster) FlagsAfterEdit(m Member, edited File) ([]string, error) {
	inputs := []any{c.Kubernetes != nil, len(c.Members), m.Hostname, edited}
	flags, err := memo.Get(c.Cache, c.Name, inputs, func() ([]string, error) { return c.readWithEdit(m, edited) })
	return slices.Clone(flags), err
}

func (c *Cluster) readWithEdit(m Member, edited File) ([]string, error) {
	other := &Cluster{Name: c.Name, Cache: c.Cache}
	list := other.list
	if slices.Contains(Builtins, c.Name) {
		hasNodes := c.Kubernetes != nil
		variant := Variant{Nodes: hasNodes, TLS: hasNodes, Addresses: hasNodes}
		list = func() ([]File, error) { return variant.builtin(c.Name, len(c.Members), nil) }
	}
	files, err := list()
	if err != nil {
		return nil, err
	}

	edited.From = path.Join(m.Hostname, edited.Path) // appended last, so it overrides the node's file at the same path
	if _, err := other.read(append(files, edited)); len(other.Members) == 0 {
		return nil, err
	}
	for _, again := range other.Members {
		if again.Hostname == m.Hostname {
			return again.Flags, nil
		}
	}
	return nil, fmt.Errorf("%s does not start etcd after the edit of %s", m.Hostname, edited.Path)
}
