package usage

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// FullHelp returns the command line that shows all flags of c.
func FullHelp(c *cobra.Command) string {
	program := c.Root().Name()
	return program + " help" + strings.TrimPrefix(c.CommandPath(), program)
}

// FlagError adds a hint to cobra's errors about flags.
func FlagError(c *cobra.Command, err error) error {
	var missing *pflag.NotExistError
	if errors.As(err, &missing) && missing.GetSpecifiedShortnames() == "" {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
		return words.Unknown("flag", "--"+missing.GetSpecifiedName(), names, FullHelp(c)+" lists the flags")
	}
	return hint.Add(err, "%s shows the valid values of each flag", FullHelp(c))
}

// Args accepts from minArgs to maxArgs arguments. wants describes that range in the error, as in "requires one argument".
func Args(minArgs, maxArgs int, wants string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) < minArgs || len(args) > maxArgs {
			return hint.Add(fmt.Errorf("%s %s, but got %d", c.CommandPath(), wants, len(args)), "usage: %s", c.UseLine())
		}
		return nil
	}
}

// OneArg accepts exactly one argument.
var OneArg = Args(1, 1, "requires one argument")

// NoArgs accepts no argument.
func NoArgs(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		return hint.Add(fmt.Errorf("%s accepts no arguments, but got %q", c.CommandPath(), args[0]), "%s --help", c.CommandPath())
	}
	return nil
}

// Group adds subcommands to a command that only prints its help.
func Group(c *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	c.AddCommand(subcommands...)
	c.Args = func(c *cobra.Command, args []string) (err error) {
		if len(args) > 0 {
			_, err = Subcommand(c, args[0])
		}
		return err
	}
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	return c
}

// Subcommand returns the subcommand of c that has this name.
func Subcommand(c *cobra.Command, name string) (*cobra.Command, error) {
	var names []string
	for _, sub := range c.Commands() {
		if sub.Name() == name {
			return sub, nil
		}
		names = append(names, sub.Name())
	}
	return nil, words.Unknown("command", name, names, c.CommandPath()+" --help lists the commands")
}
