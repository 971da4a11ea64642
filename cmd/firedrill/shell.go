package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/operator"
)

func (a *app) shellCommand() *cobra.Command {
	var name, socket string
	c := &cobra.Command{
		Use:   "shell [--name NAME]",
		Short: "open a shell on a game day",
		Long: "Open your shell ($SHELL) on a game day. It has what an on-call engineer has: PATH has firedrill, etcdctl and\n" +
			"etcdutl, the ETCDCTL_ variables point at the cluster, and the FIREDRILL_ variables name the hosts, their addresses\n" +
			"and the backups. `eval \"$(firedrill env)\"` updates them. `firedrill host` reaches the hosts. Commands are recorded\n" +
			"with NAME; what you do without these programs is not.\n\n" +
			"The shell ends when you leave it, or when the game day is over. Exit codes: the shell's own; 0 if the game day\n" +
			"ended it; 1 if NAME is taken; 3 if there is no game day, it broke, or the command was misused.",
		Args: usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.shell(c.Context(), cmp.Or(name, userName(), "somebody"), socket)
		},
	}
	c.Flags().StringVar(&name, "name", "", "`name` under which your commands are recorded; no other open shell may have it (default: your user name)")
	socketFlag(c.Flags(), &socket)
	return c
}

// defaultShell is used if SHELL is not set.
const defaultShell = "/bin/sh"

// shell takes part in a game day with a shell. The call to join lasts as long as the shell, and
// each ends the other.
func (a *app) shell(ctx context.Context, name, socket string) error {
	in, isFile := a.in.(*os.File)
	out, outIsFile := a.console.Out.(*os.File)
	errs, errIsFile := a.console.Err.(*os.File)
	if !isFile || !outIsFile || !errIsFile {
		return errors.New("a shell needs standard streams that are files")
	}
	call := bastion.Call{By: name, Verb: bastion.Join, Args: []string{name}}
	if err := call.Check(); err != nil {
		return fmt.Errorf("--name: %w", err)
	}
	socket, err := runningGameDay(socket)
	if err != nil {
		return err
	}
	joined, leave := context.WithCancel(ctx)
	defer leave()
	lasting, end := context.WithCancelCause(ctx) // of the shell
	defer end(nil)
	printed, to := io.Pipe()
	var why bytes.Buffer // the game day is over
	var code int
	var gone error
	over := make(chan struct{})
	go func() {
		defer close(over)
		code, gone = bastion.Do(joined, socket, call, harness.Streams{Out: to, Err: &why})
		_ = to.Close()
		end(bastion.ErrGone)
	}()
	line, err := bufio.NewReader(printed).ReadBytes('\n')
	_ = printed.Close()
	var kit operator.Kit
	if err != nil || json.Unmarshal(line, &kit) != nil {
		leave()
		<-over
		return a.answered(code, gone)
	}
	a.console.Say("%s takes part in the game day; `exit` leaves it", name)
	a.console.Say("once hosts are lost, `eval \"$(firedrill env)\"` updates this shell")
	own, err := operator.Shell{
		Path: cmp.Or(os.Getenv("SHELL"), defaultShell), Env: kit.Environment(os.Environ()), In: in, Out: out, Err: errs,
	}.Run(lasting)
	leave()
	<-over
	if !errors.Is(err, bastion.ErrGone) {
		a.code = own
		return err
	}
	if gone == nil {
		a.console.Say("firedrill: %s", strings.TrimSpace(why.String()))
	}
	return a.answered(code, gone)
}
