package main

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/scenarios"
)

func newHelpApp() *app {
	return &app{scenarios: scenarios.All, disasters: scenarios.Disasters(), upgrades: scenarios.Upgrades()}
}

func allCommands(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, sub := range c.Commands() {
		all = append(all, allCommands(sub)...)
	}
	return all
}

// Every command has an example of itself. Examples are parsed and not run: their commands, flags, numbers of arguments
// and scenarios must be valid.
func TestEveryCommandHasValidExamples(t *testing.T) {
	t.Parallel()
	for _, c := range allCommands(newHelpApp().command()) {
		script, err := syntax.NewParser().Parse(strings.NewReader(c.Example), c.CommandPath())
		if err != nil {
			t.Error(err)
			continue
		}
		own := false
		syntax.Walk(script, func(n syntax.Node) bool {
			if call, ok := n.(*syntax.CallExpr); ok && len(call.Args) > 0 && call.Args[0].Lit() == "firedrill" {
				called, err := parseExample(call.Args[1:])
				if err != nil {
					t.Errorf("%s, line %d of its examples: %v", c.CommandPath(), n.Pos().Line(), err)
				}
				own = own || strings.HasPrefix(called, c.CommandPath())
			}
			return true
		})
		if !own {
			t.Errorf("%s has no example", c.CommandPath())
		}
	}
}

// parseExample returns the command that the words call. Variables and other expansions become the word "x".
func parseExample(line []*syntax.Word) (string, error) {
	args := make([]string, len(line))
	for i, word := range line {
		args[i] = cmp.Or(word.Lit(), "x")
	}
	a := newHelpApp()
	c, args, err := a.command().Find(args)
	if err == nil {
		args, err = parsed(c, args)
	}
	if err == nil {
		err = c.ValidateArgs(args)
	}
	if err == nil && c.Name() == "explain" && checksByArgument()[args[0]] != "" {
		return c.CommandPath(), nil
	}
	if err == nil && len(args) > 0 && slices.Contains([]string{"run", "explain", "gameday"}, c.Name()) && !strings.HasPrefix(args[0], "-") {
		_, err = a.named(args[0])
	}
	return c.CommandPath(), err
}

// The help of a command shows each of its commands and flags, and no heading has more than a dozen flags.
func TestHelpShowsEverythingInSmallGroups(t *testing.T) {
	t.Parallel()
	for _, c := range allCommands(newHelpApp().command()) {
		var help strings.Builder
		c.SetOut(&help)
		printHelp(c, nil)
		for _, sub := range c.Commands() {
			if !strings.Contains(help.String(), "\n  "+sub.Name()+" ") {
				t.Errorf("%s --help lacks the command %s", c.CommandPath(), sub.Name())
			}
		}
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !regexp.MustCompile(`(?m)^  (-\w,|   ) --` + f.Name + ` `).MatchString(help.String()) {
				t.Errorf("%s --help lacks the flag --%s", c.CommandPath(), f.Name)
			}
		})
		for _, group := range flagGroups(c) {
			n := 0
			if group.VisitAll(func(*pflag.Flag) { n++ }); n > 12 {
				t.Errorf("%s --help has %d flags under %q: begin another flagGroup", c.CommandPath(), n, group.Name())
			}
		}
	}
}

func TestShortHelpHasAtMostADozenFlags(t *testing.T) {
	flag := regexp.MustCompile(`(?m)^  (-\w,|   ) --`)
	for _, c := range allCommands(newHelpApp().command()) {
		var help strings.Builder
		a := newHelpApp()
		a.console.Out, a.console.Err = &help, &help
		a.execute(t.Context(), append(strings.Fields(c.CommandPath())[1:], "-h"))
		if n := len(flag.FindAllString(help.String(), -1)); n > 12 || !strings.Contains(help.String(), "Usage:") {
			t.Errorf("%s -h shows %d flags, want a help with at most 12; see usualFlags:\n%s", c.CommandPath(), n, &help)
		}
	}
}
