package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// The exit codes. Of several drills the worst decides, in the order 3, 1, 2, 0.
const (
	exitHeld         = 0
	exitViolated     = 1
	exitInconclusive = 2
	exitBroke        = 3
)

// app is the command and all that it is wired to.
type app struct {
	in       io.Reader // for commands on hosts; nil: none
	out, err io.Writer
	style    render.Style // of out
	lines    sync.Mutex   // held while a line is written to out or err
	lost     error        // the first error of write

	scenarios func() []harness.Scenario
	upgrades  []harness.Scenario // need two versions of etcd
	validate  func(harness.Scenario, drill.Options) error
	run       func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error)
	rejudge   func(dir string) (reports.Report, error)
	rehearse  func(context.Context, harness.Runtime, rehearse.Options) (reports.Rehearsal, error)
	runtime   func(context.Context, place) (harness.Runtime, string, error)
	sweep     func(ctx context.Context, told io.Writer) ([]string, error)
	pages     func(context.Context, string, gameday.Exercise) (pages, error)
	signals   *interrupts // nil in tests

	quiet    bool     // no progress, see quietFlag
	verbose  bool     // everything on a terminal too, see verboseFlag
	settings []string // flags that were not typed, see defaults

	code int // of a command that returned no error
}

// execute runs the command line and returns the exit code. Go would end a panic with exit
// code 2, which means inconclusive, so it becomes an error.
func (a *app) execute(ctx context.Context, args []string) int {
	root := a.command()
	root.SetArgs(args)
	root.SetOut(a.out)
	root.SetErr(a.err)
	var err error
	if crash := crew.Caught(func() { err = root.ExecuteContext(ctx) }); crash != nil {
		err = fmt.Errorf("firedrill itself panicked: %w", crash)
	}
	if err = errors.Join(err, a.lost); err != nil {
		if len(a.settings) > 0 {
			err = hint(err, "these flags were not typed: %s", strings.Join(a.settings, ", "))
		}
		a.complain(err)
		return exitBroke
	}
	return a.code
}

// complain prints an error, and what the user can do about it in lines that start with
// "hint:".
func (a *app) complain(err error) {
	if crash := (*crew.Crash)(nil); errors.As(err, &crash) {
		err = hint(err, "this is an error in firedrill: please report it, with all of the above")
	}
	a.lines.Lock()
	defer a.lines.Unlock()
	fmt.Fprintf(a.err, "firedrill: %s\n", harness.Printable(strings.TrimRight(err.Error(), "\n")))
}

// say prints a remark to standard error.
func (a *app) say(format string, args ...any) { a.write(fmt.Sprintf(format+"\n", args...), true) }

// write writes to standard output, or beside it to standard error. A reader that went away
// must not end a drill before it is torn down, so execute reports the error at the end.
func (a *app) write(text string, beside bool) {
	a.lines.Lock()
	defer a.lines.Unlock()
	to := a.out
	if beside {
		to = a.err
	}
	if _, err := io.WriteString(to, text); err != nil && a.lost == nil {
		a.lost = fmt.Errorf("write the output: %w", err)
	}
}

func (a *app) command() *cobra.Command {
	root := &cobra.Command{
		Use:   "firedrill",
		Short: "fire drills for etcd",
		Long: "firedrill starts a real etcd cluster, breaks it, recovers it, and proves what came back.\n\n" +
			"Exit codes: 0 every promise held, 1 one was violated, 2 inconclusive, 3 firedrill broke or was misused.\n\n" +
			defaultsHelp,
		Version:           version(),
		PersistentPreRunE: a.defaults,
		SilenceErrors:     true,
		SilenceUsage:      true,
	}
	root.SetFlagErrorFunc(flagError)
	return group(root, a.listCommand(), a.catalogueCommand(), a.explainCommand(), a.runCommand(), a.runbookCommand(), a.policyCommand(), a.rehearseCommand(), a.gameDayCommand(), a.reportCommand(), a.manifestCommand(),
		a.checkCommand(), a.cleanCommand(), a.versionCommand(), a.manCommand(), a.shellCommand(), a.envCommand(),
		a.hostCommand(), a.announceCommand(), a.restartComponentsCommand(),
		a.stopControllersCommand(), a.startControllersCommand(), a.backupsCommand())
}

// group adds subcommands to a command that does nothing itself.
func group(c *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	c.AddCommand(subcommands...)
	c.Args = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}
		var names []string
		for _, sub := range c.Commands() {
			names = append(names, sub.Name())
		}
		return unknown("command", args[0], names, c.CommandPath()+" --help lists them")
	}
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	return c
}

// worse returns the exit code that decides: see exitHeld.
func worse(a, b int) int {
	rank := [...]int{exitHeld: 0, exitInconclusive: 1, exitViolated: 2, exitBroke: 3}
	if rank[a] >= rank[b] {
		return a
	}
	return b
}

func codeOf(v harness.Verdict) int {
	return [...]int{harness.Held: exitHeld, harness.Violated: exitViolated, harness.Inconclusive: exitInconclusive}[v]
}

// hint adds to an error what the user can do about it.
func hint(err error, format string, args ...any) error {
	return errors.Join(err, fmt.Errorf("hint: "+format, args...))
}
