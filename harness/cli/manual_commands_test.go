package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/yuin/goldmark/ast"
	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Code on a page can also be YAML or output, so patterns find each call, and the shell's parser reads only its arguments.
var (
	callStart = lazyregexp.New(`(?m)(?:^ *(?:[-$] )?|(?:run|script): |[;&|] |\$\()` +
		`(?:(?:sudo|exec|time|if|then|do|until|while|!|go run(?: -\S+)*|\w+=\S*) +)*(?:(?:\.|\S*bin|\./cmd)/)?firedrill `)
	callEnd     = lazyregexp.New(`^ *(?:$|[\n#;&|)<>]|\d>)`)
	placeholder = lazyregexp.New(`^[A-Z][A-Z_]*$|^\[|…`)
)

// shellExpansion stands for a word that only a running shell knows.
const shellExpansion = "EXPANSION"

func TestManualCommandsWithMistakesAreFound(t *testing.T) {
	t.Parallel()
	block := func(code string) string { return "```\n" + code + "\n```" }
	for _, c := range []struct{ markdown, want string }{
		{block("firedrill run SCENARIO --runbook 'a b' --seed \"$N\" 2>log # --no\nit's output"), ""},
		{block("firedrill: an error\nfiredrill help report merge\nfiredrill check --help"), ""},
		{"`firedrill rehearse`, `firedrill run --members N`, `firedrill run --cluster`, `firedrill COMMAND -h`", ""},
		{block("firedrill init && firedrill tset"), `no command "tset"`},
		{block("$ A=b bin/firedrill test \\\n  --gone"), "unknown flag"},
		{block("  - run: firedrill test --gone"), "unknown flag"},
		{block("go run -trimpath ./cmd/firedrill test --gone"), "unknown flag"},
		{block("x=$(firedrill host gone)"), `no command "gone"`},
		{block("firedrill run --all --members N"), "invalid argument"},
		{block("firedrill run --all --runtime gone"), `"gone" is unknown`},
		{block("firedrill run --all --cluster"), "needs an argument"},
		{block("firedrill run --all --cluster ''"), "is empty"},
		{block("firedrill rehearse a b"), "accepts at most one argument"},
		{block("firedrill rehearse 'a"), "closing quote"},
		{block("firedrill run quorum-lost gone"), `"gone" is unknown`},
		{block("firedrill manifest rehearse -- --gone"), "unknown flag"},
		{"`firedrill explain gone`", `"gone" is unknown`},
		{"`firedrill report\ngone`", `no command "gone"`},
		{"| a |\n| - |\n| `firedrill help gone` |", "no topic"},
	} {
		expectProblem(t, c.markdown, wrongCommands(documentation{}, parsePage("README.md", []byte(c.markdown))), c.want)
	}
}

func wrongCommands(_ documentation, p parsedPage) (problems []string) {
	for _, n := range nodesBelow[ast.Node](p.root) {
		switch n.(type) {
		case *ast.FencedCodeBlock, *ast.CodeBlock:
			problems = append(problems, wrongCalls(string(n.Lines().Value(p.source)), true)...)
		case *ast.CodeSpan:
			problems = append(problems, wrongCalls(p.plain(n), false)...)
		}
	}
	return problems
}

// wrongCalls returns a problem for each call of firedrill that does not parse. It runs nothing.
func wrongCalls(code string, complete bool) (problems []string) {
	code = strings.ReplaceAll(code, "\\\n", "")
	for _, match := range callStart.FindAllStringIndex(code, -1) {
		rest := code[match[1]:]
		args, err := callArguments(rest)
		if err == nil {
			isSynopsis := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "[") || strings.Contains(arg, "…") })
			err = parseCall(args, complete && !isSynopsis)
		}
		if err != nil {
			problems = append(problems, fmt.Sprintf("firedrill %s: %v", words.FirstLine(rest), err))
		}
	}
	return problems
}

// callArguments returns the words of code up to the end of the first command, without their quotes.
func callArguments(code string) (args []string, _ error) {
	if callEnd.MatchString(code) {
		return nil, nil
	}
	for word, err := range syntax.NewParser().WordsSeq(strings.NewReader(code)) {
		if err != nil {
			return nil, err
		}
		arg, err := expand.Literal(&expand.Config{NoUnset: true}, word)
		if err != nil {
			arg = shellExpansion
		}
		args = append(args, arg)
		if callEnd.MatchString(code[word.End().Offset():]) {
			break
		}
	}
	return args, nil
}

// commandTree returns the root command, with the commands that cobra adds when it runs.
func commandTree() *cobra.Command {
	root := newHelpApp().command()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	root.InitDefaultVersionFlag()
	return root
}

// parseCall checks a command line. Unless it must be complete, arguments and values may be missing.
func parseCall(line []string, complete bool) error {
	c, rest, err := commandTree().Find(line)
	if err != nil {
		return err
	}
	usage.RegisterCompletions(c, nil)
	if err := parseCallFlags(c, rest, complete); err != nil {
		return err
	}
	args := c.Flags().Args()
	literal := args
	if i := slices.IndexFunc(args, placeholder.MatchString); i >= 0 {
		literal = args[:i]
	}
	if c.HasSubCommands() {
		return c.ValidateArgs(literal)
	}
	if err := c.ValidateArgs(args); err != nil && complete && !c.Flags().Changed("help") {
		return err
	}
	switch strings.TrimPrefix(c.CommandPath(), "firedrill ") {
	case "help":
		_, _, err = findHelp(c.Root(), embeddedPages(), literal)
	case "run", "test", "gameday", "explain":
		err = amongCompletions(c, c.ValidArgsFunction, literal...)
	case "runbook new":
		err = amongCompletions(c, c.ValidArgsFunction, literal[:min(1, len(literal))]...)
	case "manifest run", "manifest chaos":
		err = parseCall(append([]string{c.Name()}, args...), complete)
	case "manifest rehearse":
		err = parseCall(append([]string{c.Name(), "SNAPSHOT"}, args...), complete)
	}
	return err
}

func parseCallFlags(c *cobra.Command, args []string, complete bool) error {
	c.InitDefaultHelpFlag()
	err := c.Flags().ParseAll(args, func(f *pflag.Flag, value string) error {
		if value == shellExpansion || !complete && placeholder.MatchString(value) {
			return nil
		}
		choices, hasChoices := c.GetFlagCompletionFunc(f.Name)
		if hasChoices && slices.Contains([]string{"runtime", "complication", "label", "from"}, f.Name) {
			if err := amongCompletions(c, choices, value); err != nil {
				return err
			}
		}
		return c.Flags().Set(f.Name, value)
	})
	if _, lacksValue := errors.AsType[*pflag.ValueRequiredError](err); lacksValue && !complete {
		return nil
	}
	return errors.Join(err, config.CheckValues(c))
}

// amongCompletions returns an error for a value that is no placeholder, and that the shell would not complete.
func amongCompletions(c *cobra.Command, complete cobra.CompletionFunc, values ...string) error {
	completions, _ := complete(c, nil, "")
	for _, value := range values {
		matches := func(completion string) bool { return strings.HasPrefix(completion+"\t", value+"\t") }
		if !placeholder.MatchString(value) && !slices.ContainsFunc(completions, matches) {
			return fmt.Errorf("%q is unknown", value)
		}
	}
	return nil
}
