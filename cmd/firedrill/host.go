package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// outside says where the commands that reach a drill's hosts work.
const outside = "This works only in a runbook, or in a shell on a game day. Exit codes: 1 the request cannot be carried out,\n" +
	"3 there is no drill, it is over, it broke, or the command was misused."

func (a *app) hostCommand() *cobra.Command {
	host := &cobra.Command{
		Use:   "host",
		Short: "reach a drill's hosts, from a runbook or a shell on a game day",
		Long: "Reach the hosts of this drill as an operator does: look at them, run commands, copy files, start and stop etcd,\n" +
			"and order new machines.\n\n" +
			outside,
	}
	return usage.Group(host,
		a.verbCommand(bastion.List, "list the hosts: name, power, etcd",
			"List the hosts, one per line: name, power (on, off or gone), and the state of etcd."),
		a.execCommand(), a.copyCommand(),
		a.verbCommand(bastion.Logs, "print etcd's log",
			"Print the log of etcd on a host since the host started."),
		a.startCommand(),
		a.verbCommand(bastion.Stop, "stop etcd: remove its manifest, and wait until it has ended", ""),
		a.verbCommand(bastion.Status, "show the state of one host, and of its etcd", ""),
		a.verbCommand(bastion.New, "order new, clean hosts",
			"Order new, clean hosts, and wait until they are up. A new host may have the name of one that is gone."),
		a.verbCommand(bastion.On, "power a host on; it keeps its disk and its addresses", ""),
		a.verbCommand(bastion.Off, "power a host off at once, as if its plug were pulled", ""),
		a.verbCommand(bastion.Reboot, "power a host off and on", ""),
		a.verbCommand(bastion.Heal, "repair the network and the disk of a host",
			"End the faults of a host's network and disk, and print them. It stands for a repaired switch, or a larger or faster\n"+
				"volume. A reboot ends none of these faults, and damaged data stay damaged."),
		a.verbCommand(bastion.Certify, "make new certificates for a host",
			"Make new certificates for a host, by the authority in the bundle at the path BUNDLE on that host."),
	)
}

// verbCommand returns the command for one verb of the bastion.
func (a *app) verbCommand(verb, short, long string) *cobra.Command {
	signature, _ := bastion.SignatureOf(verb)
	var follow bool
	c := &cobra.Command{
		Use:                   signature.String(),
		Short:                 short,
		Long:                  strings.TrimLeft(long+"\n\n"+outside, "\n"),
		DisableFlagsInUseLine: true,
		Args: func(_ *cobra.Command, args []string) error {
			return bastion.Call{Verb: verb, Args: args}.Check()
		},
		ValidArgsFunction: a.completeHosts(signature.Hosts),
		RunE: func(c *cobra.Command, args []string) error {
			if follow || signature.Option == bastion.OptionJSON && a.console.JSON() {
				args = append(args, signature.Option)
			}
			return a.ask(c.Context(), nil, verb, args...)
		},
	}
	switch signature.Option {
	case bastion.OptionJSON:
		a.console.AddFormatFlags(c)
	case bastion.OptionFollow:
		c.Flags().BoolVarP(&follow, "follow", "f", false, "keep printing new lines, until Ctrl-C")
	}
	return c
}

func (a *app) execCommand() *cobra.Command {
	var noInput bool
	c := &cobra.Command{
		Use:   "exec [-n] NAME [--] COMMAND [ARG…]",
		Short: "run one command on a host",
		Long: "Run one command on a host, in its root directory, with the host's etcdctl and etcdutl. No shell reads the words\n" +
			"again; use `sh -c TEXT`, or a script on the standard input of `sh -s`, for more than one command.\n\n" +
			"As with ssh, the command reads the standard input of the caller. In a loop that reads it too, use -n. The exit\n" +
			"code is the command's, or 128+N if signal N ended it. Exit codes 1 and 3 can also be firedrill's:\n\n" +
			outside,
		DisableFlagsInUseLine: true,
		Args: func(c *cobra.Command, args []string) error {
			args, err := afterName(c, args)
			if err != nil {
				return err
			}
			return bastion.Call{Verb: bastion.Exec, Args: args}.Check()
		},
		ValidArgsFunction: a.completeHosts(1),
		RunE: func(c *cobra.Command, args []string) error {
			args, err := afterName(c, args)
			if err != nil {
				return err
			}
			in := a.in
			if noInput {
				in = nil
			}
			return a.ask(c.Context(), in, bastion.Exec, args...)
		},
	}
	c.Flags().BoolVarP(&noInput, "no-input", "n", false, "give the command an empty standard input")
	c.Flags().SetInterspersed(false)
	return c
}

func (a *app) startCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "start NAME [--] [--FLAG[=VALUE]…]",
		Short: "start etcd: write its manifest, with these flags",
		Long: "Start etcd on a host by writing its manifest. It has the flags of the host's first etcd; flags given here, such as\n" +
			"--force-new-cluster, replace them or are added. The command returns when etcd has started. It may not serve yet.\n\n" +
			outside,
		DisableFlagsInUseLine: true,
		Args: func(_ *cobra.Command, args []string) error {
			return bastion.Call{Verb: bastion.Start, Args: withoutDashes(args)}.Check()
		},
		ValidArgsFunction: a.completeHosts(1),
		RunE: func(c *cobra.Command, args []string) error {
			if slices.Contains(args, "--help") { // after the host's name cobra does not see it
				return c.Help()
			}
			return a.ask(c.Context(), nil, bastion.Start, withoutDashes(args)...)
		},
	}
	c.Flags().SetInterspersed(false)
	return c
}

// withoutDashes removes the -- after the host's name.
func withoutDashes(args []string) []string {
	if len(args) > 1 && args[1] == "--" {
		return append(args[:1:1], args[2:]...)
	}
	return args
}

// afterName returns a host's name and the command after it. A flag between them, which was
// meant for firedrill, would be run as the command.
func afterName(c *cobra.Command, args []string) ([]string, error) {
	if len(args) > 1 && args[1] != "--" && strings.HasPrefix(args[1], "-") {
		return nil, hint.Add(fmt.Errorf("%s: %q stands where the command is expected", c.CommandPath(), args[1]), "flags come before the host's name: %s", c.UseLine())
	}
	return withoutDashes(args), nil
}

// ask sends one call to the drill that this runs in, and ends with its exit code.
func (a *app) ask(ctx context.Context, in io.Reader, verb string, args ...string) error {
	socket, err := drillSocket()
	if err != nil {
		return err
	}
	defaultSignals()
	call := bastion.Call{By: os.Getenv(bastion.ByVariable), Verb: verb, Args: args}
	return a.answered(bastion.Do(ctx, socket, call, harness.Streams{In: in, Out: a.console.Out, Err: a.console.Err}))
}

// answered sets the exit code of a call to the drill.
func (a *app) answered(code int, err error) error {
	var refused *bastion.Refusal
	switch {
	case err == nil:
		a.code = code
	case errors.As(err, &refused):
		a.console.Complain(err)
		a.code = code
	case errors.Is(err, bastion.ErrGone):
		return hint.Add(err, "its result is in the terminal that started it, and in its run directory")
	default:
		return err
	}
	return nil
}

// drillSocket returns the socket of the drill that this runs in.
func drillSocket() (string, error) {
	if socket := os.Getenv(bastion.SocketVariable); socket != "" {
		return socket, nil
	}
	return "", hint.Add(errors.New("there is no drill here: these commands work inside a runbook or a shell of a game day"),
		"use `firedrill run SCENARIO --runbook FILE` or, on a game day, `firedrill shell`; programs that they start find the drill by %s", bastion.SocketVariable)
}

// defaultSignals restores the default effect of signals: there is nothing to tear down, and the drill
// ends the call when the connection breaks. A shell that runs a script ends the script only
// if a signal has ended its command.
func defaultSignals() {
	signal.Reset(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
}
