//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
)

// runProgram runs a program of the host. When ctx ends, it kills the process group.
func (s *script) runProgram(ctx context.Context, args []string) error {
	hc := interp.HandlerCtx(ctx)
	path, err := interp.LookPathDir(hc.Dir, hc.Env, args[0])
	if err != nil {
		fmt.Fprintf(hc.Stderr, "sh: %s: not found\n", args[0])
		return interp.ExitStatus(exitNotFound)
	}
	if options, ok := ownScript(path); ok {
		return s.runCommand(ctx, s.sh, slices.Concat([]string{"sh"}, options, []string{path}, args[1:]))
	}
	cmd := &exec.Cmd{Path: path, Args: args, Env: exported(hc.Env), Dir: hc.Dir, Stdin: hc.Stdin}
	flush, err := connectOutput(cmd, hc.Stdout, hc.Stderr, false)
	if err != nil {
		return err
	}
	p, err := child.Start(s.shell.Parent, cmd)
	if err != nil {
		flush()
		if cause, ok := errors.AsType[*fs.PathError](err); ok {
			err = cause.Err
		}
		fmt.Fprintf(hc.Stderr, "sh: %s: %v\n", args[0], err)
		return interp.ExitStatus(exitNotRun)
	}
	stop := context.AfterFunc(ctx, p.Kill)
	status, err := p.Wait()
	stop()
	flush()
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", args[0], err)
	case ctx.Err() != nil:
		return ctx.Err()
	case status.Signaled():
		return interp.ExitStatus(exitSignal + int(status.Signal()))
	case status.ExitStatus() != 0:
		return interp.ExitStatus(status.ExitStatus())
	}
	return nil
}

// exported lists the variables that a program inherits.
func exported(env expand.Environ) []string {
	var list []string
	env.Each(func(name string, v expand.Variable) bool {
		if v.IsSet() && v.Exported && v.Kind == expand.String {
			list = append(list, name+"="+v.String())
		}
		return true
	})
	return list
}

// cancelLinger is how long one of our commands may take to notice that it is cancelled. Each checks between reads, writes
// and files, but opening a named pipe without a writer blocks for ever.
const cancelLinger = 2 * time.Second

// runCommand runs one of our own commands.
func (s *script) runCommand(ctx context.Context, run command, args []string) error {
	hc := interp.HandlerCtx(ctx)
	stdin := hc.Stdin
	out := ctxio.Writer(ctx, hc.Stdout)
	if stdin == nil {
		stdin = devNull{}
	}
	if file, ok := stdin.(*os.File); ok {
		// A silent pipe must not block a cancelled command.
		defer context.AfterFunc(ctx, func() { _ = file.SetReadDeadline(time.Now()) })()
	}
	c := call{
		args: args[1:], dir: hc.Dir, env: hc.Env,
		stdin: ctxio.Reader(ctx, stdin), stdout: out, stderr: ctxio.Writer(ctx, hc.Stderr),
		exec: s.execFor,
	}
	done := make(chan error, 1)
	go func() { done <- run(ctx, c) }()
	select {
	case err := <-done:
		if errors.As(err, new(unsupportedError)) {
			s.shell.Unsupported(filepath.Base(args[0]))
		}
		return exitOf(ctx, err, args[0], hc.Stderr)
	case <-ctx.Done():
		select {
		case <-done: //nolint:errcheck // the cancellation is the error
		case <-time.After(cancelLinger):
		}
		return ctx.Err()
	}
}

// exitOf turns a command's error into its message and exit status.
func exitOf(ctx context.Context, err error, name string, stderr io.Writer) error {
	var status interp.ExitStatus
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &status):
		return status
	case errors.Is(err, syscall.EPIPE): // exit silently, like a program killed by SIGPIPE
		return interp.ExitStatus(exitBrokenPipe)
	}
	fmt.Fprintf(stderr, "%s: %v\n", name, err)
	if errors.As(err, new(usageError)) || errors.As(err, new(unsupportedError)) {
		return interp.ExitStatus(exitUsage)
	}
	return interp.ExitStatus(1)
}
