//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
)

// Exit codes as POSIX shells give them.
const (
	exitUsage      = 2 // also a syntax error
	exitNotRun     = 126
	exitNotFound   = 127
	exitSignal     = 128 // plus the signal
	exitBrokenPipe = exitSignal + 13
)

// Shell is the shell of one host. All fields but ToolDir are required.
type Shell struct {
	Parent     child.Parent
	ToolDir    string     // is searched first for the programs of a script
	EtcdPID    func() int // 0: etcd is not running
	SignalEtcd func(context.Context, syscall.Signal) error
	SyncDisk   func() error // flushes the fault-injection file system, if any
	// Unsupported reports that the named command has refused a call which its original may accept.
	Unsupported func(command string)
	// KeepJob takes over the background jobs of a command. done is closed when they have ended, and stop ends them.
	KeepJob func(command string, done <-chan struct{}, stop func())
}

// Run runs a script in "/" and returns its exit status. Its background jobs are killed when it ends, or when ctx does.
func (sh *Shell) Run(ctx context.Context, text string, streams harness.Streams) int {
	return (&script{shell: sh}).start(ctx, text, streams)
}

// Exec runs one command in "/" and returns its exit status. Its background jobs go to KeepJob, unless ctx ends first.
func (sh *Shell) Exec(ctx context.Context, argv []string, streams harness.Streams) int {
	return (&script{shell: sh, argv: argv}).start(ctx, `"$@"`, streams)
}

// script is one run of a POSIX sh script.
type script struct {
	shell *Shell
	depth int      // of nested calls of sh
	argv  []string // the command that Exec was given; nil under Run

	mu    sync.Mutex
	ended bool           // no more commands start
	work  sync.WaitGroup // running commands
}

// parse reads a whole script. name is $0, and the prefix of error messages.
func parse(text io.Reader, name string) (*syntax.File, error) {
	file, err := newParser().Parse(text, name)
	if err != nil {
		return nil, err
	}
	declareAll(file)
	return file, nil
}

func newParser() *syntax.Parser { return syntax.NewParser(syntax.Variant(syntax.LangPOSIX)) }

// start parses and runs the outermost script.
func (s *script) start(ctx context.Context, text string, streams harness.Streams) int {
	file, err := parse(strings.NewReader(text), "sh")
	if err != nil {
		fmt.Fprintln(streams.Err, err)
		return exitUsage
	}
	stdin, end, err := feed(streams.In)
	if err != nil {
		fmt.Fprintln(streams.Err, "sh:", err)
		return exitNotRun
	}
	defer end()
	return s.run(ctx, func(ctx context.Context, r *interp.Runner) error { return r.Run(ctx, file) }, streams.Err,
		interp.Dir("/"), interp.Env(expand.ListEnviron(child.Env(s.shell.ToolDir)...)), interp.Params(append([]string{"--"}, s.argv...)...),
		interp.StdIO(stdin, streams.Out, streams.Err))
}

// run runs main with a new interpreter. Then it kills the background jobs, or passes them to KeepJob.
func (s *script) run(ctx context.Context, main func(context.Context, *interp.Runner) error, stderr io.Writer, options ...interp.RunnerOption) int {
	runner, err := interp.New(append(options,
		interp.OpenHandler(openFile),
		interp.CallHandler(bypassBuiltins),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return s.exec }),
	)...)
	if err != nil {
		fmt.Fprintln(stderr, "sh:", err)
		return exitNotRun
	}
	life, end := context.WithCancel(context.WithoutCancel(ctx))
	hungUp := context.AfterFunc(ctx, end)
	err = main(life, runner)
	var left <-chan struct{}
	if s.argv != nil && ctx.Err() == nil {
		left = background(life, runner)
	}
	if left != nil && hungUp() {
		s.shell.KeepJob(strings.Join(s.argv, " "), left, func() { s.stop(end) })
	} else {
		s.stop(end)
	}

	var status interp.ExitStatus
	switch {
	case err == nil:
		return 0
	case errors.As(err, &status):
		return int(status)
	case ctx.Err() == nil: // the interpreter itself gave up
		fmt.Fprintln(stderr, "sh:", err)
	}
	return 1
}

// backgroundGrace is how long background jobs may outlast their script before they count as left running.
const backgroundGrace = 20 * time.Millisecond

// background returns a channel that is closed when the script's background jobs have ended, or nil if there are none.
func background(ctx context.Context, r *interp.Runner) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = r.Run(ctx, builtin("wait"))
	}()
	select {
	case <-done:
		return nil
	case <-time.After(backgroundGrace):
		return done
	}
}

// builtin returns a statement that calls a builtin without arguments.
func builtin(name string) *syntax.Stmt {
	return &syntax.Stmt{Cmd: &syntax.CallExpr{Args: []*syntax.Word{{Parts: []syntax.WordPart{&syntax.Lit{Value: name}}}}}}
}

// enter registers a starting command. It returns false if the script has ended.
func (s *script) enter() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return false
	}
	s.work.Add(1)
	return true
}

// stop refuses new commands, cancels the running ones, and waits for them.
func (s *script) stop(cancel context.CancelFunc) {
	s.mu.Lock()
	s.ended = true
	s.mu.Unlock()
	cancel()
	s.work.Wait()
}

// exec runs a simple command that is neither a function nor a builtin. Our own commands come before the host's programs.
func (s *script) exec(ctx context.Context, args []string) error {
	if !s.enter() {
		return context.Canceled
	}
	defer s.work.Done()
	switch args[0] {
	case ourKill:
		return s.runCommand(ctx, s.kill, args)
	case ourUmask:
		return s.runCommand(ctx, func(context.Context, call) error { return unsupportedError("any use") }, args)
	case "pidof":
		return s.runCommand(ctx, s.pidOf, args)
	case "sync":
		return s.runCommand(ctx, s.syncDisk, args)
	case "sh":
		return s.runCommand(ctx, s.sh, args)
	}
	if run, ok := commands[args[0]]; ok {
		return s.runCommand(ctx, run, args)
	}
	return s.runProgram(ctx, args)
}

// execFor runs a command for xargs or find. It also accepts builtins such as echo, which are separate programs on a normal
// system.
func (s *script) execFor(ctx context.Context, args []string) error {
	switch args[0] {
	case "echo", "printf", "true", "false", "test", "[", "pwd":
		if err := interp.HandlerCtx(ctx).Builtin(ctx, args); err != nil {
			return interp.ExitStatus(1)
		}
		return nil
	}
	return s.exec(ctx, args)
}

// openFile opens a file for a redirection. It emulates /dev/null, because a host may not have the device.
func openFile(ctx context.Context, path string, flag int, perm os.FileMode) (io.ReadWriteCloser, error) {
	if !filepath.IsAbs(path) {
		path = filepath.Join(interp.HandlerCtx(ctx).Dir, path)
	}
	if filepath.Clean(path) == "/dev/null" {
		return devNull{}, nil
	}
	return os.OpenFile(path, flag, perm)
}

// devNull is /dev/null.
type devNull struct{}

func (devNull) Read([]byte) (int, error)    { return 0, io.EOF }
func (devNull) Write(p []byte) (int, error) { return len(p), nil }
func (devNull) Close() error                { return nil }
