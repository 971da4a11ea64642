package etcdstart

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

const (
	scriptTimeout = 10 * time.Second
	// noTempDir keeps the interpreter from making the pipes of a process substitution on this machine.
	noTempDir = "TMPDIR=" + os.DevNull
)

var (
	// skipped are the commands that change neither etcd's settings nor its data.
	skipped = []string{"chmod", "mkdir", "sleep", "ulimit", "umask"}
	// plainBuiltins are the other commands that Strict allows.
	plainBuiltins = []string{".", ":", "[", "echo", "exec", "exit", "false", "printf", "set", "shift", "source", "test", "true", "unset", "wait"}
)

// scriptReader interprets one script, until it starts etcd or is replaced by another script.
type scriptReader struct {
	mode  Mode
	depth int                     // how many scripts have led to this one
	end   context.CancelCauseFunc // stops the script; unlike a handler's error, this also works from a subshell

	mu    sync.Mutex // the commands of a pipeline run at the same time
	host  Host
	start *Start
	next  etcdconfig.Process
}

// read interprets the script in the shell process p, and returns the next process to follow: etcd or another script.
func (r *scriptReader) read(script Script, p etcdconfig.Process) (etcdconfig.Process, error) {
	parsed, err := r.parse(script, p.Dir)
	if err != nil {
		return p, err
	}
	shell, err := interp.New(
		interp.Env(expand.ListEnviron(append(slices.Clone(p.Env), noTempDir)...)), interp.Dir("/"), interp.Params(script.Params...),
		interp.CallHandler(r.call), interp.OpenHandler(r.open), interp.StatHandler(r.stat),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return r.exec }),
		interp.AccessHandler(r.access),
		interp.ReadDirHandler2(func(context.Context, string) ([]fs.DirEntry, error) { return nil, nil }))
	if err != nil {
		return p, err
	}
	shell.Dir = p.Dir // interp.Dir would look for it on this machine
	ctx, cancel := context.WithTimeoutCause(context.Background(), scriptTimeout, fmt.Errorf("it runs a loop, %w", ErrUnknown))
	defer cancel()
	ctx, r.end = context.WithCancelCause(ctx)
	_ = shell.Run(ctx, parsed) // the status is irrelevant; the `wait` below catches an etcd started in the background
	_ = shell.Run(ctx, &syntax.CallExpr{Args: []*syntax.Word{{Parts: []syntax.WordPart{&syntax.Lit{Value: "wait"}}}}})

	r.mu.Lock()
	defer r.mu.Unlock()
	r.end(ErrNoEtcd)
	if r.next.Args == nil {
		return p, context.Cause(ctx)
	}
	return r.next, nil
}

// parse parses the script. In Strict mode it drops redirections and makes pipelines and background jobs sequential, so that
// etcd cannot start before an earlier unknown command is detected.
func (r *scriptReader) parse(script Script, dir string) (parsed *syntax.File, err error) {
	if script.File != "" {
		if script.Text, err = r.host.ReadFile(absolute(dir, script.File)); err != nil {
			return nil, err
		}
	}
	var cache *memo.Cache
	if host, ok := r.host.(CachingHost); ok && r.mode == Lenient { // Strict changes the result
		cache = host.Cache()
	}
	parsed, err = memo.Get(cache, script.Text, script.File, func() (*syntax.File, error) { return shellscan.Parse(script.File, script.Text) })
	if err != nil || r.mode == Lenient {
		return parsed, err
	}
	for node := range syntax.Preorder(parsed) {
		switch node := node.(type) {
		case *syntax.Stmt:
			if node.Background && !strings.Contains(script.Text, "wait") {
				r.start.Detached = true
			}
			if node.Cmd != nil { // $(<FILE) has none
				node.Redirs = nil
				node.Background = false
			}
		case *syntax.BinaryCmd:
			if node.Op == syntax.Pipe || node.Op == syntax.PipeAll {
				node.Op = syntax.AndStmt
			}
		}
	}
	return parsed, nil
}

func absolute(dir, name string) string {
	if path.IsAbs(name) {
		return name
	}
	return path.Join(dir, name)
}

// step calls do under the lock, unless the search has ended. An error ends the search.
func (r *scriptReader) step(ctx context.Context, do func() error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	err := do()
	if err != nil {
		r.end(err)
	}
	return err
}

// errFound ends a script after scriptReader.next was set.
var errFound = errors.New("the next process was found")

func unknownCommand(name string) error { return fmt.Errorf("it runs %s, %w", name, ErrUnknown) }

// call sees every command before the interpreter does.
func (r *scriptReader) call(ctx context.Context, args []string) ([]string, error) {
	if slices.Contains(skipped, path.Base(args[0])) {
		return []string{":"}, nil
	}
	return args, r.step(ctx, func() error {
		if r.mode == Strict && interp.IsBuiltin(args[0]) && !slices.Contains(plainBuiltins, args[0]) {
			return unknownCommand(args[0])
		}
		if args[0] != "exec" || len(args) == 1 {
			return nil
		}
		p := processOf(ctx, args[1:])
		if inner, _ := withoutPrefixes(p); shellscan.IsShell(inner.Args[0]) || r.host.IsScript(inner.Args[0]) {
			r.next = p
			return errFound
		}
		return nil
	})
}

// exec is called instead of running an external program. It detects etcd, and simulates other programs.
func (r *scriptReader) exec(ctx context.Context, args []string) error {
	output, ok := "", true
	err := r.step(ctx, func() error {
		p := processOf(ctx, args)
		switch inner, _ := withoutPrefixes(p); {
		case IsEtcd(inner.Args[0]) && !slices.Contains(args, "--version"):
			r.next = p
			return errFound
		case r.mode == Strict:
			return unknownCommand(inner.Args[0])
		case r.startsEtcd(p):
			r.next = p
			return errFound
		default:
			output, ok = r.host.Output(inner.Args)
			return nil
		}
	})
	if err == nil && searchesNothing(ctx, args) {
		output = ""
		ok = false
	}
	fmt.Fprintln(interp.HandlerCtx(ctx).Stdout, output)
	if !ok {
		return interp.ExitStatus(1)
	}
	return err
}

// searchesNothing reports whether a command is a grep of an empty input, as after `docker ps` on a new host.
func searchesNothing(ctx context.Context, args []string) bool {
	input := interp.HandlerCtx(ctx).Stdin
	if path.Base(args[0]) != "grep" || input == nil {
		return false
	}
	start, _ := io.ReadAll(io.LimitReader(input, 2))
	return string(start) == "\n"
}

// startsEtcd reports whether a program that the script calls is another script, and starts etcd.
func (r *scriptReader) startsEtcd(p etcdconfig.Process) bool {
	start, err := follow(p, r.host, r.mode, r.depth+1)
	return err == nil && !slices.Contains(start.Etcd.Args, "--version")
}

func processOf(ctx context.Context, args []string) etcdconfig.Process {
	shell := interp.HandlerCtx(ctx)
	env := slices.DeleteFunc(Exported(shell.Env), func(v string) bool { return v == noTempDir })
	return etcdconfig.Process{Args: args, Env: env, Dir: shell.Dir}
}

// Exported returns the variables that a shell gives to a program, as NAME=VALUE.
func Exported(env expand.Environ) (variables []string) {
	for name := range env.Each {
		if v := env.Get(name); v.Exported && v.IsSet() {
			variables = append(variables, name+"="+v.String())
		}
	}
	slices.Sort(variables)
	return slices.Compact(variables)
}

func (r *scriptReader) open(ctx context.Context, name string, flag int, _ fs.FileMode) (io.ReadWriteCloser, error) {
	var text string
	err := r.step(ctx, func() (err error) {
		switch name = absolute(interp.HandlerCtx(ctx).Dir, name); {
		case name == os.DevNull:
		case flag == os.O_RDONLY:
			text, err = r.host.ReadFile(name)
		default:
			r.start.Writes = append(r.start.Writes, name)
		}
		return err
	})
	return struct {
		io.ReadCloser
		io.Writer
	}{io.NopCloser(strings.NewReader(text)), io.Discard}, err
}

func (r *scriptReader) stat(ctx context.Context, name string, _ bool) (info fs.FileInfo, err error) {
	ended := r.step(ctx, func() error {
		if info, err = r.host.Stat(name); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return info, errors.Join(ended, err)
}

// access implements the tests -r, -w and -x. In Lenient mode they always succeed, because the host has programs that are not
// among the user's files.
func (r *scriptReader) access(ctx context.Context, name string, _ interp.AccessMode) (err error) {
	if r.mode == Strict {
		_, err = r.stat(ctx, name, true)
	}
	return err
}
