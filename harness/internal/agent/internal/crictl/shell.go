//go:build linux

package crictl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

// shell simulates the image's sh with a built-in interpreter, because the host's shell would see the host's programs and paths.
func (c container) shell(p process) error {
	script := etcdstart.ScriptOf(p.args[1:])
	if script.Ignored != nil {
		return c.refuse("sh " + strings.Join(script.Ignored, " "))
	}
	var source io.Reader = strings.NewReader(script.Text)
	switch {
	case script.File != "":
		file, err := os.Open(c.onHost(p.dir, script.File))
		if err != nil {
			return err
		}
		defer file.Close()
		source = file
	case script.Text == "" && p.streams.In != nil:
		source = p.streams.In
		p.streams.In = nil
	}
	shell, err := c.interpreter(p, script.Params)
	if err != nil {
		return err
	}
	for statement, syntaxErr := range syntax.NewParser().StmtsSeq(source) {
		if syntaxErr != nil {
			return fmt.Errorf("sh: %w", syntaxErr)
		}
		if err = shell.Run(context.Background(), statement); shell.Exited() {
			break
		}
	}
	return err
}

func (c container) interpreter(p process, params []string) (*interp.Runner, error) {
	hostname, _ := os.Hostname()                                                                 // it fails only without /proc and uname
	env := slices.Concat([]string{"HOSTNAME=" + hostname}, p.env, []string{"PATH=" + c.etcdDir}) // for `command -v`
	shell, err := interp.New(
		interp.Env(expand.ListEnviron(env...)), interp.Dir("/"), interp.Params(params...),
		interp.StdIO(p.streams.In, p.streams.Out, p.streams.Err),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return c.runForShell }),
		interp.CallHandler(c.refuseLimits),
		interp.OpenHandler(func(ctx context.Context, name string, flag int, mode fs.FileMode) (io.ReadWriteCloser, error) {
			return os.OpenFile(c.onHost(interp.HandlerCtx(ctx).Dir, name), flag, mode)
		}),
		interp.StatHandler(func(_ context.Context, name string, _ bool) (fs.FileInfo, error) {
			return os.Stat(c.onHost("/", name))
		}),
		interp.AccessHandler(func(_ context.Context, name string, mode interp.AccessMode) error {
			return unix.Access(c.onHost("/", name), uint32(mode))
		}),
		interp.ReadDirHandler2(func(_ context.Context, name string) ([]fs.DirEntry, error) {
			return os.ReadDir(c.onHost("/", name))
		}))
	if err == nil {
		shell.Dir = p.dir // interp.Dir would look for it on the host
	}
	return shell, err
}

// refuseLimits ends a script at umask or ulimit, because the interpreter cannot apply them to programs.
func (c container) refuseLimits(_ context.Context, args []string) ([]string, error) {
	at := slices.IndexFunc(args, func(word string) bool { return !slices.Contains([]string{"builtin", "command", "-p", "--"}, word) })
	if at >= 0 && (args[at] == "umask" || args[at] == "ulimit") {
		return nil, c.refuse(args[at] + " in the container's sh")
	}
	return args, nil
}

// refuse reports an unsupported call at once, because the script around it may go on.
func (c container) refuse(call string) error {
	if c.unsupported != nil {
		c.unsupported()
	}
	return unsupported("%s", call)
}

// runForShell runs a program of a script, and returns its failure as an exit status.
func (c container) runForShell(ctx context.Context, args []string) error {
	shell := interp.HandlerCtx(ctx)
	streams := harness.Streams{In: shell.Stdin, Out: shell.Stdout, Err: shell.Stderr}
	err := c.run(process{args: args, env: etcdstart.Exported(shell.Env), dir: shell.Dir, streams: streams})
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return interp.ExitStatus(exit.ExitCode())
	}
	if _, ok := errors.AsType[interp.ExitStatus](err); ok || err == nil {
		return err
	}
	fmt.Fprintln(shell.Stderr, "sh:", err)
	if errors.Is(err, errNotInImage) {
		return interp.ExitStatus(127)
	}
	return interp.ExitStatus(1)
}
