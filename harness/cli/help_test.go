package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/manualpage"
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

// flagsOfOtherPrograms removes the phrases of the help in which a flag is not firedrill's.
var flagsOfOtherPrograms = strings.NewReplacer(
	"Pass --name or --name=value", "", "--name=value", "", "gpg --decrypt", "", "each runbook with --check", "", "With --check, the script", "")

// A reader tries each flag that a command's help names. So it must be that command's, or follow the name of the one that has it.
func TestHelpNamesOnlyFlagsOfItsCommand(t *testing.T) {
	t.Parallel()
	for _, c := range allCommands(commandTree())[1:] { // the root describes the flags of all commands
		if strings.HasPrefix(c.CommandPath(), "firedrill completion") { // cobra wrote this help
			continue
		}
		texts := []string{c.Short, c.Long}
		for line := range strings.Lines(c.Example) {
			if _, comment, found := strings.Cut(line, "# "); found {
				texts = append(texts, comment)
			}
		}
		for _, group := range flagGroups(c) {
			texts = append(texts, group.Name())
			group.VisitAll(func(f *pflag.Flag) { texts = append(texts, f.Usage) })
		}
		for _, text := range texts {
			for _, flag := range strayFlags(c, text) {
				t.Errorf("the help of %s names %s, which it lacks; name the command that has it: %s", c.CommandPath(), flag, text)
			}
		}
	}
}

func TestStrayFlagsAreFound(t *testing.T) {
	t.Parallel()
	rehearse, _, _ := commandTree().Find([]string{"rehearse"})
	for text, want := range map[string]string{
		"see --max-age, and flags after --":       "",
		"the version in the --cluster directory":  "--cluster",
		"(default: --gone=1)":                     "--gone",
		"as `firedrill run\n--cluster DIR` does":  "",
		"as `cluster diff --update` does":         "",
		"as `firedrill status --cluster` does":    "--cluster",
		"like run, but without the flag --victim": "--victim",
	} {
		if got := strings.Join(strayFlags(rehearse, text), " "); got != want {
			t.Errorf("%q has the stray flags %q, want %q", text, got, want)
		}
	}
}

// strayFlags returns the flags in a text that belong neither to c nor to a command whose name is directly before them.
func strayFlags(c *cobra.Command, text string) (stray []string) {
	text = flagsOfOtherPrograms.Replace(strings.Join(strings.Fields(text), " "))
	tokens := strings.FieldsFunc(text, func(r rune) bool { return r != '-' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for i, token := range tokens {
		name, isFlag := strings.CutPrefix(token, "--")
		if !isFlag || name == "" || name == "help" || c.Flag(name) != nil {
			continue
		}
		before := " " + strings.Join(tokens[:i], " ")
		isNamedOwner := func(other *cobra.Command) bool {
			return other.Flag(name) != nil && strings.HasSuffix(before, strings.TrimPrefix(other.CommandPath(), "firedrill"))
		}
		if !slices.ContainsFunc(allCommands(c.Root())[1:], isNamedOwner) {
			stray = append(stray, token)
		}
	}
	return stray
}

func TestHelpReadmeAndFirstGuideBeginWithTheSameCommands(t *testing.T) {
	t.Parallel()
	calls := func(code string) (found []string) {
		for line := range strings.Lines(code) {
			if command, _, _ := strings.Cut(line, "#"); strings.HasPrefix(strings.TrimSpace(command), "firedrill ") {
				found = append(found, strings.TrimSpace(command))
			}
		}
		return found
	}
	want := calls(firstCommands)
	firstBlock := func(page string) string { return strings.Split(page, "```")[1] }
	if got := calls(firstBlock(fileText(t, "../../"+manualpage.Dir+"/01-start.md"))); !slices.Equal(got, want) {
		t.Errorf("the first guide begins with %q, want %q", got, want)
	}

	readme := fileText(t, "../../README.md")
	expectTexts(t, firstBlock(readme), "make drill", "make test")
	expectTexts(t, fileText(t, "../../Makefile"), want[0])
	expectTexts(t, readme, want[1:]...)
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
