//go:build unix

package bastion

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/realstep"
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// hostSocket is the bastion on real hosts and on the workstation: realhost.BastionSocket.
const hostSocket = "/run/firedrill/bastion.sock"

// placeVariable has the line of the runbook that runs. ssh carries it to a real host, beside ByVariable.
const placeVariable = "FIREDRILL_AT"

// record runs `firedrill record KIND ARG…`, which only real hosts and the workstation call. ran is false for other arguments.
func record(args []string) (code int, ran bool) {
	socket := cmp.Or(os.Getenv(SocketVariable), hostSocket)
	switch {
	case len(args) == 1 && args[0] == string(realstep.SSH):
		return recordSSH(socket), true
	case len(args) == 2 && args[0] == string(realstep.Typed):
		return recordStep(socket, realstep.Step{Kind: realstep.Typed, Command: args[1]}, func() (r realstep.Result) {
			fmt.Println("begin")
			_, _ = fmt.Scanln(&r.Code) // a shell that exits sends none
			return r
		}), true
	case len(args) == 2 && args[0] == string(realstep.Note):
		return recordStep(socket, realstep.Step{Kind: realstep.Note, Title: args[1]}, func() realstep.Result { return realstep.Result{} }), true
	case len(args) >= 3 && (args[0] == string(realstep.Lack) || args[0] == string(realstep.Probe)):
		missing := realstep.Step{Kind: realstep.Kind(args[0]), Key: args[1], Title: args[2], Command: strings.Join(args[3:], " ")}
		return recordStep(socket, missing, func() realstep.Result { return realstep.Result{} }), true
	case len(args) >= 2 && args[0] == Tool:
		t := tool{socket: socket, program: args[1], name: filepath.Base(args[1]), args: args[2:]}
		if code, ran := t.run(); ran {
			return code, true
		}
		return become(t.program, append([]string{filepath.Join(told, t.name)}, t.args...)...), true
	}
	return 0, false
}

// recordStep runs a step, unless the drill refuses it. Without a drill it just runs.
func recordStep(socket string, s realstep.Step, run func() realstep.Result) (code int) {
	conn, err := net.Dial("unix", socket)
	if err != nil {
		return run().Code
	}
	s.Place = os.Getenv(placeVariable)
	end, refusal := realstep.Begin(conn, os.Getenv(ByVariable), s)
	if refusal != "" {
		fmt.Fprintln(os.Stderr, "firedrill:", refusal)
		return CodeRefused
	}
	result := run()
	if end != nil {
		end(result)
	}
	return result.Code
}

// become replaces this process by a program. It returns only if that fails.
func become(program string, argv ...string) (code int) {
	fmt.Fprintf(os.Stderr, "%s: %v\n", program, syscall.Exec(program, argv, os.Environ()))
	return exitNotRun
}

// exitNotRun is a shell's exit code for a program that cannot be run.
const exitNotRun = 126

// sftpServer serves scp and sftp. With sftpLog it names each file on standard error: sftp-server(8).
const (
	sftpServer = "/usr/lib/openssh/sftp-server"
	sftpLog    = " -e -l INFO"
)

// recordSSH is the ForceCommand of sshd. It runs the client's command as sshd would: see sshd_config(5).
func recordSSH(socket string) (code int) {
	const original = "SSH_ORIGINAL_COMMAND"
	shell, text := cmp.Or(os.Getenv("SHELL"), "/bin/sh"), os.Getenv(original)
	_ = os.Unsetenv(original)
	argv := []string{filepath.Base(shell), "-c", text}
	if text == "" {
		argv = []string{"-" + filepath.Base(shell)}
	}
	terminal := os.Getenv("SSH_TTY") != ""
	if text == "" && terminal {
		return become(shell, argv...)
	}
	step, tap := realstep.Step{Kind: realstep.SSH, Command: cmp.Or(text, shell)}, tapStreams
	if strings.TrimSpace(text) == sftpServer {
		argv[2], step.Title, tap = sftpServer+sftpLog, "copy files (scp or sftp)", tapLog
	}
	var status syscall.WaitStatus
	code = recordStep(socket, step, func() (r realstep.Result) {
		child := &exec.Cmd{Path: shell, Args: argv, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, SysProcAttr: &syscall.SysProcAttr{}}
		finish := func(*realstep.Result) {}
		if !terminal {
			finish = tap(child)
		}
		state, err := runPassingSignals(child)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return realstep.Result{Code: exitNotRun}
		}
		r.Code, status = exitOf(state)
		finish(&r)
		return r
	})
	if status.Signaled() {
		endBy(status.Signal())
	}
	return code
}

// mostStream is how many bytes a Result has of each end of a stream.
const mostStream = 8 << 10

// tapLog keeps only a child's standard error, so that the files which sftp copies pass through no further pipe.
func tapLog(child *exec.Cmd) (finish func(*realstep.Result)) {
	logged := &relay.Clip{Most: mostStream}
	child.Stderr = logged
	return func(r *realstep.Result) { r.Stderr = r.Text(logged) }
}

// tapStreams puts pipes between a child and its streams, and keeps what passes. When the child has ended, finish fills in the
// result. The child's Wait waits for the end of its output, as sshd does.
func tapStreams(child *exec.Cmd) (finish func(*realstep.Result)) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // if the client is gone, that signal is for the child
	in, out, errOut := &relay.Clip{Most: mostStream}, &relay.Clip{Most: mostStream}, &relay.Clip{Most: mostStream}
	child.Stdin, child.Stdout, child.Stderr = nil, io.MultiWriter(out, os.Stdout), io.MultiWriter(errOut, os.Stderr)
	if feed, err := child.StdinPipe(); err == nil {
		go func() { // it may outlast the child, because a client need not close its input
			_, _ = io.Copy(feed, io.TeeReader(os.Stdin, in))
			_ = feed.Close()
		}()
	}
	return func(r *realstep.Result) {
		r.Input, r.InputDropped = in.Kept()
		if r.InputDropped > 0 { // only its beginning is recorded
			r.Input, r.InputDropped = r.Input[:mostStream], r.InputDropped+mostStream
		}
		r.Stdout, r.Stderr = r.Text(out), r.Text(errOut)
	}
}
