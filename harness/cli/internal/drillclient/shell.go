package drillclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// ShellCommand returns `firedrill shell`.
func (cl Client) ShellCommand() *cobra.Command {
	var name, socket string
	c := &cobra.Command{
		Use:   "shell [--name NAME]",
		Short: "open a shell on a game day",
		Long: "Open your shell ($SHELL) on a game day, set up for an on-call engineer: PATH includes firedrill, etcdctl and\n" +
			"etcdutl, the ETCDCTL_ variables point at the cluster, and the FIREDRILL_ variables name the hosts, their addresses\n" +
			"and the backups. `eval \"$(firedrill env)\"` updates them. `firedrill host` reaches the hosts. Calls of these three\n" +
			"programs are recorded under NAME; other commands are not.\n\n" +
			"In system containers, the shell is bash on the workstation. There `ssh m2` reaches a host, and each line that\n" +
			"you type is recorded under NAME.\n\n" +
			"The shell shows the alert and the facilitator's hints. It closes when you exit, or when the game day ends.\n" +
			"On a terminal, the verdict is printed afterwards.\n\n" +
			"Exit codes: the shell's exit code; 0 if the game day closed the shell; 1 if NAME is in use; 3 if no game day is running,\n" +
			"or after an internal or usage error.",
		Example: indent("# Join the game day that runs on this machine\nfiredrill shell --name ann"),
		Args:    usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return cl.shell(c.Context(), cmp.Or(name, userName(), "somebody"), socket)
		},
	}
	c.Flags().StringVar(&name, "name", "", "`name` under which your commands are recorded; must be unique among open shells (default: your user name)")
	socketFlag(c.Flags(), &socket)
	return c
}

// defaultShell is used if SHELL is not set.
const defaultShell = "/bin/sh"

// shell joins a game day, and runs the player's shell.
func (cl Client) shell(ctx context.Context, name, socket string) error {
	in, isFile := cl.In.(*os.File)
	out, outIsFile := cl.Console.Out.(*os.File)
	errs, errIsFile := cl.Console.Err.(*os.File)
	if !isFile || !outIsFile || !errIsFile {
		return errors.New("the shell requires file descriptors for its standard streams")
	}
	call := bastion.Call{By: name, Verb: bastion.Join, Args: []string{name}}
	if err := call.Check(); err != nil {
		return fmt.Errorf("--name: %w", err)
	}
	socket, err := runningGameDay(socket)
	if err != nil {
		return err
	}
	joined, ok := join(ctx, socket, call)
	if !ok {
		return cl.finish(joined.code, joined.err)
	}

	kit := joined.kit
	cl.Console.Say("%s joined the game day; type `exit` to leave", name)
	if !kit.Workstation {
		cl.Console.Say("after hosts are lost, run `eval \"$(firedrill env)\"` to update this shell's variables")
	}
	cl.Console.Say("\n%s", harness.Printable(kit.Greeting))
	following, unfollow := context.WithCancel(ctx)
	defer unfollow()
	verdict := followNews(following, kit.News, call, func(line string) { showNews(errs, line) })
	var shellCode int
	if kit.Workstation {
		shellCode, err = workstationShell{socket: socket, name: name, in: in, out: out, err: errs}.run(joined.ctx)
	} else {
		shellCode, err = operator.Shell{
			Path: cmp.Or(os.Getenv("SHELL"), defaultShell), Env: kit.Environment(os.Environ()), In: in, Out: out, Err: errs,
		}.Run(joined.ctx)
	}
	joined.leave()
	if joined.whyOver.Len() > 0 {
		cl.awaitVerdict(joined.whyOver.String(), verdict)
	}
	if !errors.Is(err, bastion.ErrGone) {
		*cl.ExitCode = shellCode
		return err
	}
	return cl.finish(joined.code, joined.err)
}

// awaitVerdict says why the game day is over. On a terminal it then waits for the verdict.
func (cl Client) awaitVerdict(why string, verdict <-chan string) {
	resetSignals()
	cl.Console.Say("firedrill: %s", harness.Printable(strings.TrimSpace(why)))
	if !isTerminal(cl.In) {
		return
	}
	cl.Console.Say("The checks are running. Wait here for the verdict, or press Ctrl-C to leave.\n")
	cl.Console.Say("%s", cmp.Or(strings.TrimSpace(<-verdict), "No verdict was received. See the facilitator's terminal."))
}
