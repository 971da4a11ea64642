package drillclient

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// footer ends the help of each command.
const footer = "\n\nThis command works only in a runbook or a game day's shell. The exit code is 1 if the drill refuses the request,\n" +
	"and 3 if no drill is running or after an internal or usage error."

// Commands returns `firedrill host` and the other commands that work only in a runbook or a game day's shell.
func (cl Client) Commands() []*cobra.Command {
	host := usage.Group(&cobra.Command{
		Use:     "host",
		Short:   "inspect and change the drill's hosts",
		Long:    "Inspect the hosts of this drill, run commands on them, copy files, start and stop etcd, and provision new hosts." + footer,
		Example: indent("# See which hosts are up\nfiredrill host ls\n\n# Read the log of etcd on m1\nfiredrill host logs m1"),
	}, cl.copyCommand())
	commands := []*cobra.Command{host}
	for _, op := range operation.Table {
		switch {
		case op.Short == "":
		case strings.HasPrefix(op.Command, "host "):
			host.AddCommand(cl.command(op))
		default:
			commands = append(commands, cl.command(op))
		}
	}
	return commands
}

// command generates the command of an operation.
func (cl Client) command(op operation.Operation) *cobra.Command {
	follow := false
	c := &cobra.Command{
		Use:                   op.Usage(),
		Short:                 op.Short,
		Long:                  cmp.Or(op.Long, words.Capital(op.Short)+".") + footer,
		Example:               indent(op.Example),
		DisableFlagsInUseLine: true,
		Args: func(_ *cobra.Command, args []string) error {
			return bastion.Call{Verb: op.Verb, Args: withoutDashes(args)}.Check()
		},
		ValidArgsFunction: completeHosts(op.Hosts()),
		RunE: func(c *cobra.Command, args []string) error {
			if follow || (op.Option == bastion.OptionJSON && cl.Console.JSON()) {
				args = append(args, op.Option)
			}
			return cl.send(c.Context(), nil, cl.Console.Out, op.Verb, withoutDashes(args)...)
		},
	}
	switch op.Option {
	case bastion.OptionJSON:
		cl.Console.AddFormatFlags(c)
	case bastion.OptionFollow:
		c.Flags().BoolVarP(&follow, "follow", "f", false, "keep printing new lines, until Ctrl-C")
	}
	if adapt := adapters[op.Verb]; adapt != nil {
		adapt(cl, c)
	}
	return c
}

// adapters change the few commands that do more than send their arguments and print the answer.
var adapters = map[string]func(Client, *cobra.Command){
	bastion.Exec:             Client.adaptExec,
	bastion.Start:            Client.adaptStart,
	bastion.StartControllers: Client.adaptStartControllers,
	bastion.Env:              Client.adaptEnv,
}

// adaptExec passes on the standard input, and all words after the host's name.
func (cl Client) adaptExec(c *cobra.Command) {
	c.Use = "exec [-n] NAME [--] COMMAND [ARG…]"
	c.Flags().SetInterspersed(false)
	noInput := c.Flags().BoolP("no-input", "n", false, "give the command an empty standard input")
	c.RunE = func(c *cobra.Command, args []string) error {
		if args[1] != "--" && strings.HasPrefix(args[1], "-") { // a flag for firedrill would be run as the command
			return hint.Add(fmt.Errorf("%s: expected a command, got %q", c.CommandPath(), args[1]), "put flags before the host name: %s", c.UseLine())
		}
		in := cl.In
		if *noInput {
			in = nil
		}
		return cl.send(c.Context(), in, cl.Console.Out, bastion.Exec, withoutDashes(args)...)
	}
}

// adaptStart passes all flags after the host name to etcd, except --help.
func (Client) adaptStart(c *cobra.Command) {
	c.Use = "start NAME [--] [--FLAG[=VALUE]…]"
	c.Flags().SetInterspersed(false)
	send := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if slices.Contains(args, "--help") {
			return c.Help()
		}
		return send(c, args)
	}
}

// adaptStartControllers takes the argument from a flag.
func (cl Client) adaptStartControllers(c *cobra.Command) {
	c.Use = "start-controllers [--after TIME]"
	c.Args = usage.NoArgs
	after := c.Flags().Duration("after", harness.ControllersWait, "`time` for which the API server must be up before the controllers start")
	c.RunE = func(c *cobra.Command, _ []string) error {
		return cl.send(c.Context(), nil, cl.Console.Out, bastion.StartControllers, after.String())
	}
}

// adaptEnv prints the drill's response as shell export statements.
func (cl Client) adaptEnv(c *cobra.Command) {
	c.Args = usage.NoArgs
	c.RunE = func(c *cobra.Command, _ []string) error {
		var answer bytes.Buffer
		if err := cl.send(c.Context(), nil, &answer, bastion.Env); err != nil || *cl.ExitCode != 0 {
			return err
		}
		var kit operator.Kit
		if err := json.Unmarshal(answer.Bytes(), &kit); err != nil {
			return fmt.Errorf("read the environment from the drill: %w", err)
		}
		cl.Console.Print(kit.Exports())
		return nil
	}
}

// withoutDashes removes the -- after the host's name.
func withoutDashes(args []string) []string {
	if len(args) > 1 && args[1] == "--" {
		return append(args[:1:1], args[2:]...)
	}
	return args
}

var nonEmptyLine = lazyregexp.New(`(?m)^.+`)

func indent(example string) string { return nonEmptyLine.ReplaceAllString(example, "  $0") }
