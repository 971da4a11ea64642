package main

import (
	"cmp"
	"embed"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/manualpage"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

//go:embed manual/*.md manual/reference/*.md
var manualFiles embed.FS

// commandTopics are the pages that the help of a command names.
var commandTopics = map[string][]string{
	"firedrill run":            {"test-a-runbook", "scenarios"},
	"firedrill test":           {"test-your-plan", "run-in-ci"},
	"firedrill rehearse":       {"rehearse-a-backup"},
	"firedrill policy":         {"measure-restore-times"},
	"firedrill gameday":        {"run-a-game-day"},
	"firedrill chaos":          {"search-for-failures"},
	"firedrill init":           {"drill-your-own-cluster", "test-your-plan", "starter-runbooks"},
	"firedrill doctor":         {"install"},
	"firedrill cluster new":    {"describe-your-cluster"},
	"firedrill cluster import": {"import-your-cluster"},
	"firedrill runbook":        {"test-a-runbook"},
	"firedrill runbook new":    {"starter-runbooks", "host-commands"},
	"firedrill manifest":       {"run-on-kubernetes"},
	"firedrill check":          {"read-a-result"},
	"firedrill host":           {"host-commands"},
}

// printTopics ends the help of a command with its pages of the manual.
func printTopics(c *cobra.Command) {
	topics := commandTopics[c.CommandPath()]
	if len(topics) > 0 {
		fmt.Fprintln(c.OutOrStdout(), "\nIn the manual:")
	}
	for _, topic := range topics {
		fmt.Fprintln(c.OutOrStdout(), "  firedrill help", topic)
	}
}

func (a *app) helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [TOPIC | COMMAND]",
		Short: "print a page of the manual, or the help of a command",
		Long:  "Print a page of the manual, or the help of a command.",
		Example: `  # List the pages, and read one
  firedrill help manual
  firedrill help read-a-result | less`,
		ValidArgsFunction: completeHelp,
		RunE: func(c *cobra.Command, args []string) error {
			command, page, err := findHelp(c.Root(), args)
			if err != nil {
				return err
			}
			if command != nil {
				command.InitDefaultHelpFlag()
				command.InitDefaultVersionFlag()
				return command.Help()
			}
			a.console.Print(page.Text(min(cmp.Or(a.console.Style.Width, render.Width), helpWidth)))
			return nil
		},
	}
}

// findHelp returns the command that the arguments of `firedrill help` name, or else the page.
func findHelp(root *cobra.Command, args []string) (*cobra.Command, manualpage.Page, error) {
	command, rest, err := root.Find(args)
	if command == root && len(args) > 0 {
		page, err := findPage(root, strings.Join(args, "-"))
		return nil, page, err
	}
	if err == nil && command.HasSubCommands() {
		err = command.ValidateArgs(rest)
	}
	return command, manualpage.Page{}, err
}

// findPage returns the page of a topic. Its error suggests the topics that contain the word, or else similar names.
func findPage(root *cobra.Command, topic string) (manualpage.Page, error) {
	pages, err := manualpage.Read(manualFiles)
	if err != nil {
		return manualpage.Page{}, err
	}
	var known, related []string
	for _, page := range pages {
		if page.Topic() == topic {
			return page, nil
		}
		known = append(known, page.Topic())
		if topic != "" && strings.Contains("-"+page.Topic(), "-"+strings.ToLower(topic)) {
			related = append(related, page.Topic())
		}
	}
	const kind = "topic or command"
	if len(related) > 0 {
		return manualpage.Page{}, usage.Unknown(kind, topic, nil, "did you mean "+strings.Join(related, " or ")+"?")
	}
	for _, c := range root.Commands() {
		known = append(known, c.Name())
	}
	return manualpage.Page{}, usage.Unknown(kind, topic, known, "firedrill help manual lists the topics, and firedrill explain describes a scenario or a check")
}

func completeHelp(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	parent, rest, err := c.Root().Find(args)
	if err != nil || len(rest) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var completions []string
	for _, sub := range parent.Commands() {
		if sub.IsAvailableCommand() {
			completions = append(completions, cobra.CompletionWithDesc(sub.Name(), sub.Short))
		}
	}
	if len(args) == 0 {
		pages, err := manualpage.Read(manualFiles)
		if err != nil {
			return nil, cobra.ShellCompDirectiveError
		}
		for _, page := range pages {
			completions = append(completions, cobra.CompletionWithDesc(page.Topic(), page.Title()))
		}
	}
	completions = slices.DeleteFunc(completions, func(name string) bool { return !strings.HasPrefix(name, typed) })
	return completions, cobra.ShellCompDirectiveNoFileComp
}
