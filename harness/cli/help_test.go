package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/scenarios"
)

func newHelpApp() *app {
	return &app{manual: manualFiles, scenarios: scenarios.All, disasters: scenarios.Disasters(), upgrades: scenarios.Upgrades()}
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
		if _, err := syntax.NewParser().Parse(strings.NewReader(c.Example), c.CommandPath()); err != nil {
			t.Error(err)
		}
		for _, problem := range wrongCalls(c.Example, true) {
			t.Errorf("example of %s: %s", c.CommandPath(), problem)
		}
		if !strings.Contains(c.Example, c.CommandPath()) {
			t.Errorf("%s has no example", c.CommandPath())
		}
	}
}

func TestMainCommandsNameExistingPages(t *testing.T) {
	t.Parallel()
	root := commandTree()
	for _, c := range root.Commands() {
		if c.GroupID == root.Groups()[0].ID && commandTopics[c.CommandPath()] == nil {
			t.Errorf("commandTopics has no page for %s", c.CommandPath())
		}
	}
	for command, topics := range commandTopics {
		for _, problem := range wrongCalls(command, false) {
			t.Error(problem)
		}
		for _, topic := range topics {
			if _, _, err := findHelp(root, embeddedPages(), strings.Fields(topic)); err != nil {
				t.Errorf("%s: %v", command, err)
			}
		}
	}
}

// The full help of a command shows each of its commands and flags, and no heading has more than a dozen flags.
func TestHelpShowsEverythingInSmallGroups(t *testing.T) {
	t.Parallel()
	for _, c := range allCommands(newHelpApp().command())[1:] { // the root has a page of the manual instead
		var help strings.Builder
		c.SetOut(&help)
		printFullHelp(c)
		for _, sub := range c.Commands() {
			if !strings.Contains(help.String(), "\n  "+sub.Name()+" ") {
				t.Errorf("the full help of %s lacks the command %s", c.CommandPath(), sub.Name())
			}
		}
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !regexp.MustCompile(`(?m)^  (-\w,|   ) --` + f.Name + ` `).MatchString(help.String()) {
				t.Errorf("the full help of %s lacks the flag --%s", c.CommandPath(), f.Name)
			}
		})
		for _, group := range flagGroups(c) {
			n := 0
			if group.VisitAll(func(*pflag.Flag) { n++ }); n > 12 {
				t.Errorf("the full help of %s has %d flags under %q: begin another flagGroup", c.CommandPath(), n, group.Name())
			}
		}
	}
}

func TestShortHelpHasAtMostADozenFlagsAndFiftyLines(t *testing.T) {
	flag := regexp.MustCompile(`(?m)^  (-\w,|   ) --`)
	for _, c := range allCommands(newHelpApp().command()) {
		for _, helpFlag := range []string{"-h", "--help"} {
			help := helpOutput(t, append(strings.Fields(c.CommandPath())[1:], helpFlag)...)
			flags := len(flag.FindAllString(help, -1))
			lines := strings.Count(help, "\n")
			if flags > 12 || lines > 50 || !strings.Contains(help, "Usage:") {
				t.Errorf("%s %s shows %d flags in %d lines; see usualFlags:\n%s", c.CommandPath(), helpFlag, flags, lines, help)
			}
		}
	}
}

func helpOutput(t *testing.T, args ...string) string {
	t.Helper()
	var help strings.Builder
	a := newHelpApp()
	a.console.Out, a.console.Err = &help, &help
	a.execute(t.Context(), args)
	return help.String()
}
