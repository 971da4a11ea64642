package config

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
)

// CommandOf returns the identifier of c in the option table. Subcommands, such as manifest run, are not in the table.
func CommandOf(c *cobra.Command) option.Commands {
	return option.Command(strings.TrimPrefix(c.CommandPath(), "firedrill "))
}

// AcceptFormerNames makes c also accept the flag names of earlier releases.
func AcceptFormerNames(c *cobra.Command) {
	command := CommandOf(c)
	c.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(option.CurrentName(command, name))
	})
}

// SharedNames returns the names by which variables, and keys at the top of the configuration file, set a flag of c.
func SharedNames(c *cobra.Command, flag string) []string {
	command := CommandOf(c)
	return slices.DeleteFunc(option.Spellings(command, flag), func(name string) bool { return option.Named(name).Gained.Has(command) })
}
