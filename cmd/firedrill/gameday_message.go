package main

import (
	"cmp"
	"errors"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/operator"
)

// teamMessage is a report or a request to a running game day.
type teamMessage struct {
	notice, done, leave, resume bool
	stop                        string
	by, socket                  string
}

func (s *teamMessage) flags(f *pflag.FlagSet) {
	f.BoolVar(&s.notice, "notice", false, "say on a running game day: we have seen that something is wrong")
	f.BoolVar(&s.done, "done", false, "say: we have recovered the cluster")
	f.BoolVar(&s.leave, "leave-it", false, "say: we leave the cluster as it is, because there is nothing to recover or it must not be touched")
	f.BoolVar(&s.resume, "resume", false, "continue after a pause")
	f.StringVar(&s.stop, "stop", "", "end it before the team is done, for this `reason`")
	f.StringVar(&s.by, "by", "", "with these flags: `name` of the person who says so (default: the shell's name, or your user name)")
	socketFlag(f, &s.socket)
}

func socketFlag(f *pflag.FlagSet, socket *string) {
	f.StringVar(socket, "socket", "", "the `path` of the game day's socket (default: $"+bastion.SocketVariable+", or that of the only game day on this machine)")
}

func (s teamMessage) any() bool { return s.notice || s.done || s.leave || s.resume || s.stop != "" }

// tell sends it.
func (a *app) tell(c *cobra.Command, s teamMessage, args []string) error {
	var verbs []string
	for verb, given := range map[string]bool{bastion.Notice: s.notice, bastion.Done: s.done, bastion.Leave: s.leave, bastion.Resume: s.resume, bastion.CallOff: s.stop != ""} {
		if given {
			verbs = append(verbs, verb)
		}
	}
	if len(verbs) != 1 || len(args) > 0 {
		return hint.Add(errors.New("--notice, --done, --leave-it, --resume and --stop are for a running game day"), "give one of them, and no scenario")
	}
	call := bastion.Call{By: cmp.Or(s.by, os.Getenv(bastion.ByVariable), userName()), Verb: verbs[0]}
	if s.stop != "" {
		call.Args = []string{s.stop}
	}
	if err := call.Check(); err != nil {
		return err
	}
	socket, err := runningGameDay(s.socket)
	if err != nil {
		return err
	}
	defaultSignals()
	return a.answered(bastion.Do(c.Context(), socket, call, harness.Streams{Out: a.console.Out, Err: a.console.Err}))
}

// userName returns the name of the current user.
func userName() string { return cmp.Or(os.Getenv("USER"), os.Getenv("LOGNAME")) }

// runningGameDay returns the socket of the running game day.
func runningGameDay(socket string) (string, error) {
	if socket = cmp.Or(socket, os.Getenv(bastion.SocketVariable)); socket != "" {
		return socket, nil
	}
	desks, err := operator.Living("")
	if err != nil {
		return "", err
	}
	var found []string
	for _, desk := range desks {
		path := bastion.GameDaySocket(desk)
		if info, err := os.Stat(path); err == nil && info.Mode()&os.ModeSocket != 0 {
			found = append(found, path)
		}
	}
	switch len(found) {
	case 0:
		return "", hint.Add(errors.New("no game day is running"), "firedrill gameday --surprise starts one; if it runs with another TMPDIR, give the --socket that it printed")
	case 1:
		return found[0], nil
	}
	return "", hint.Add(errors.New("several game days are running"), "choose one by --socket: %s", strings.Join(found, ", "))
}
