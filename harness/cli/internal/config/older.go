package config

import (
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// upgradeSection returns the pairs of keys and values in a section of the configuration file. Those with an obsolete key come
// last, and so win: earlier releases ignored a top-level key with today's name.
func upgradeSection(section *yaml.Node) [][]*yaml.Node {
	var current, obsolete [][]*yaml.Node
	for pair := range slices.Chunk(section.Content, 2) {
		if key := pair[0].Value; option.Named(key).Name == "" && option.UpgradeKey(^option.Commands(0), key) != key {
			obsolete = append(obsolete, pair)
		} else {
			current = append(current, pair)
		}
	}
	return append(current, obsolete...)
}

// isFormerKey reports whether a key was the name of a flag of c, or of a command below it.
func isFormerKey(c *cobra.Command, key string) bool {
	return option.UpgradeKey(CommandOf(c), key) != key || slices.ContainsFunc(c.Commands(), func(sub *cobra.Command) bool { return isFormerKey(sub, key) })
}

// refuseFormerVariable returns an error if a flag would be set only by the variable of an earlier release. Ignoring that
// variable would silently drop a limit.
func refuseFormerVariable(c *cobra.Command, f *pflag.Flag) error {
	former := option.FormerKey(CommandOf(c), f.Name)
	if former == "" || f.Changed || IsEmpty(os.Getenv(VariableOf(former))) || !IsEmpty(os.Getenv(VariableOf(f.Name))) {
		return nil
	}
	return hint.Add(fmt.Errorf("%s no longer sets --%s", VariableOf(former), f.Name), "set %s", VariableOf(f.Name))
}
