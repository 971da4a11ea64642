//go:build unix

package bastion

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion/internal/wrapper"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// reportedDir is a fake directory in argv[0]. It marks a child process whose command was already reported to the bastion, so that the
// child does not report it again. An environment variable would not do: commands that the tool starts, as `etcdctl lock` does,
// would inherit it.
const reportedDir = "told"

// reportTimeout is how long a tool waits for the bastion to record its exit status.
const reportTimeout = 10 * time.Second

// Main must be called first by a binary that embeds etcd's tools. If the binary was started as one of the tools from a runbook
// or a game day shell, Main reports the command to the bastion and runs the tool in a child process, because the tools call
// os.Exit. It then reports the exit status and exits with the same status. Otherwise, or if the bastion does not respond, Main
// returns false, and the caller runs the tool.
//
// In system containers, Main also handles `firedrill record`, which reports the steps that run there.
func Main(args []string) (ran bool) {
	if len(args) > 1 && args[1] == "record" {
		if code, ran := record(args[2:]); ran {
			os.Exit(code)
		}
	}
	socket := os.Getenv(realstep.SocketVariable)
	isTool := len(args) > 0 && slices.Contains(operation.Tools, filepath.Base(args[0]))
	alreadyReported := isTool && filepath.Dir(args[0]) == reportedDir
	isTabCompletion := len(args) > 1 && strings.HasPrefix(args[1], "__complete")
	if socket == "" || !isTool || alreadyReported || isTabCompletion {
		return false
	}
	self, err := os.Executable()
	if err != nil {
		return false
	}
	code, ran := tool{socket: socket, program: self, name: filepath.Base(args[0]), args: args[1:]}.run()
	if ran {
		os.Exit(code)
	}
	return false
}

// tool is one of etcd's tools with its arguments.
type tool struct {
	socket, program, name string
	args                  []string
}

func (t tool) run() (code int, ran bool) {
	ending, tell := io.Pipe()
	begins := make(chan struct{})
	over := make(chan struct{})
	var ended error // the call's error; valid once over is closed
	go func() {
		defer close(over)
		call := Call{By: os.Getenv(realstep.ByVariable), Verb: Tool, Args: append([]string{t.name}, password.MaskArgs(t.args)...)}
		call = realstep.WithPlace(call, os.Getenv(realstep.PlaceVariable))
		_, ended = Do(context.Background(), t.socket, call, harness.Streams{In: ending, Out: &onFirst{then: sync.OnceFunc(func() { close(begins) })}})
	}()
	select {
	case <-begins:
	case <-over:
		if _, ok := errors.AsType[*Refusal](ended); !ok {
			return 0, false // no bastion is available to record the command
		}
		fmt.Fprintf(os.Stderr, "%s: firedrill: %s\n", t.name, strings.TrimRight(ended.Error(), "\n"))
		return CodeRefused, true
	}
	state, complaint, err := t.runChild()
	if err != nil {
		return 0, false
	}
	code, status := wrapper.ExitOf(state)
	_, _ = fmt.Fprintln(tell, code)
	if code != 0 {
		_, _ = io.WriteString(tell, complaint)
	}
	_ = tell.Close()
	select {
	case <-over:
	case <-time.After(reportTimeout):
	}
	if status.Signaled() {
		wrapper.EndBy(status.Signal())
	}
	return code, true
}

// onFirst is a writer that discards its input and invokes a callback on each write.
type onFirst struct{ then func() }

func (o *onFirst) Write(p []byte) (int, error) {
	o.then()
	return len(p), nil
}

// maxErrorOutput is how many bytes are recorded from the start, and from the end, of a tool's error output.
const maxErrorOutput = 2 << 10

// runChild runs the tool with the streams and the environment of this process. It also returns the error output, unless that
// goes to a terminal.
func (t tool) runChild() (_ *os.ProcessState, complaint string, err error) {
	child := &exec.Cmd{
		Path: t.program, Args: append([]string{filepath.Join(reportedDir, t.name)}, t.args...),
		Stdin: os.Stdin, Stdout: os.Stdout, SysProcAttr: &syscall.SysProcAttr{},
	}
	errOut, printed := wrapper.TapErrors(maxErrorOutput)
	child.Stderr = errOut
	defer killWithParent(child)()
	state, err := wrapper.Run(func() (*os.Process, error) {
		err := child.Start()
		return child.Process, err
	})
	return state, printed(), err
}

// AwaitTool is the server side of the Tool verb: it lets the tool start and returns its exit code. If the tool fails and s.Err
// is set, the tool's error output is written to s.Err.
func AwaitTool(s harness.Streams) (code int, err error) {
	if _, err := io.WriteString(s.Out, "begin\n"); err != nil {
		return 0, err
	}
	text, err := io.ReadAll(io.LimitReader(s.In, 3*maxErrorOutput))
	status, complaint, _ := strings.Cut(string(text), "\n")
	if err == nil {
		code, err = strconv.Atoi(strings.TrimSpace(status))
	}
	if err != nil {
		return 0, fmt.Errorf("%w: %w", realstep.ErrExitUnknown, err)
	}
	if s.Err != nil && complaint != "" {
		_, _ = io.WriteString(s.Err, complaint) // the caller may have hung up
	}
	return code, nil
}
