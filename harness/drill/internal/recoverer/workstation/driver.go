package workstation

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
)

// driver runs one kind of runbook.
type driver interface {
	// files returns the files that the machines need to run the runbook, by path.
	files() map[string]string
	// command returns the command that starts the runbook on a machine, without its arguments, and the environment variables
	// for it.
	command(at session) (argv, variables []string)
	// setup returns the commands for sh that precede that command.
	setup() string
	// typist returns the unprivileged user who runs some of the lines on a host, or "" if root runs them all.
	typist(host string) string
	// run starts the runbook's shells, and sends them their commands.
	run(ctx context.Context, r *runner, on shellsOn)
	// release tells a shell that no command follows.
	release(s *shell)
	tracing() tracing
	// fixedSleeps returns the fixed sleeps in one of its files, by line.
	fixedSleeps(file string) map[int]string
	// afterFailure returns a line that follows the output of a shell that failed, or "".
	afterFailure() string
}

// shellsOn returns a shell on each of the hosts.
type shellsOn func(hosts []string, s page.Shell) []*shell

// tracing says which parts of a runbook the drill sees begin and end.
type tracing int

const (
	untraced tracing = iota
	byLine
	byTask
)

// driverOf returns the driver for a runbook. No other code in a drill switches on the kind of runbook.
func driverOf(rb *runbook.Runbook, sshUser string) driver {
	switch kind := rb.Kind.(type) {
	case *runbook.Page:
		return pageDriver{runbook: rb, page: kind, sshUser: sshUser}
	case *runbook.Playbook:
		return programDriver{runbook: rb, argv: kind.Argv, traced: byTask}
	case *runbook.Script:
		return scriptDriver(rb, kind)
	}
	panic("no driver for a " + rb.Kind.String())
}

// programDriver runs a script or a playbook, which is one process on each of its machines.
type programDriver struct {
	runbook *runbook.Runbook
	argv    []string
	traced  tracing
	posix   string // the text that runs in the place of a script for sh: see tracedPOSIX
}

func scriptDriver(rb *runbook.Runbook, script *runbook.Script) programDriver {
	d := programDriver{runbook: rb, argv: script.Argv}
	if script.RunsBy("sh", "dash") {
		d.posix = tracedPOSIX(rb.Name, []byte(rb.Source))
	}
	if d.posix != "" {
		d.argv = slices.Insert(slices.Clone(d.argv), len(d.argv)-1, "-c", ". "+tracedFile)
	}
	if d.posix != "" || script.RunsBy("bash") {
		d.traced = byLine
	}
	return d
}

func (d programDriver) files() map[string]string { return map[string]string{tracedFile: d.posix} }

func (d programDriver) command(session) (argv, variables []string) { return d.argv, nil }

func (programDriver) setup() string { return readProfile }

func (programDriver) typist(string) string { return "" }

func (d programDriver) run(_ context.Context, r *runner, on shellsOn) {
	on(r.workstation.site.Hosts.Reachable(d.runbook.Hosts), page.Shell{})
}

func (programDriver) release(*shell) {}

func (d programDriver) tracing() tracing { return d.traced }

func (d programDriver) fixedSleeps(file string) map[int]string { return sleepsInFile(d.runbook, file) }

func (programDriver) afterFailure() string { return "" }
