package config

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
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

// refuseFormerVariable returns an error if the variable of an earlier release would have given a flag another value. Ignoring that
// variable would silently drop or change a limit.
func refuseFormerVariable(c *cobra.Command, f *pflag.Flag) error {
	former := option.FormerKey(CommandOf(c), f.Name)
	if former == "" || f.Changed {
		return nil
	}

	was := os.Getenv(VariableOf(former))
	is := os.Getenv(VariableOf(f.Name))
	isObsolete := option.Named(former).Name == "" // otherwise other commands still read it
	err := fmt.Errorf("%s no longer sets --%s", VariableOf(former), f.Name)
	switch {
	case IsEmpty(was):
	case IsEmpty(is):
		return hint.Add(err, "set %s", VariableOf(f.Name))
	case isObsolete && was != is:
		return hint.Add(err, "%s has another value; keep only that variable", VariableOf(f.Name))
	}
	return nil
}

// FlagError is usage.FlagError, but names the successor of a former flag. Stored results have those in their commands.
func FlagError(c *cobra.Command, err error) error {
	if missing, ok := errors.AsType[*pflag.NotExistError](err); ok {
		former := missing.GetSpecifiedName()
		if current := option.UpgradeKey(CommandOf(c), former); current != former {
			return hint.Add(fmt.Errorf("%s no longer has the flag --%s", c.Name(), former), "pass --%s", current)
		}
	}
	return usage.FlagError(c, err)
}
