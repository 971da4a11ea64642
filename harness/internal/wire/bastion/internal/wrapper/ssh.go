//go:build unix

package wrapper

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func init() {
	if len(os.Args) == 3 && os.Args[1] == "record" && os.Args[2] == string(realstep.SSH) {
		os.Exit(recordSSH())
	}
}

// sftpServer serves scp and sftp. With sftpLog it names each file on standard error: sftp-server(8).
const (
	sftpServer = "/usr/lib/openssh/sftp-server"
	sftpLog    = " -e -l INFO"
)

// recordSSH is the ForceCommand of sshd. It runs the client's command as sshd would: see sshd_config(5).
func recordSSH() (code int) {
	const original = "SSH_ORIGINAL_COMMAND"
	shell := cmp.Or(os.Getenv("SHELL"), "/bin/sh")
	text := os.Getenv(original)
	_ = os.Unsetenv(original)
	argv := []string{path.Base(shell), "-c", text}
	if text == "" {
		argv = []string{"-" + path.Base(shell)}
	}
	step := realstep.Step{Kind: realstep.SSH, Command: cmp.Or(text, shell)}
	streams := newStreams()
	switch terminal := os.Getenv("SSH_TTY") != ""; {
	case terminal && text == "":
		return Become(shell, argv...)
	case strings.TrimSpace(text) == sftpServer:
		argv[2] = sftpServer + sftpLog
		step.Title = "copy files (scp or sftp)"
		streams.tapLog()
	case !terminal:
		streams.tapAll()
		if os.Getenv(realstep.TerminalVariable) != "" {
			input, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", streams.files[syscall.Stdin].Fd()))
			_ = os.Setenv(realstep.TerminalVariable, input)
		}
	}
	var status syscall.WaitStatus
	code = Step(step, func() realstep.Result {
		state, err := Run(func() (*os.Process, error) { return streams.start(shell, argv) })
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return realstep.Result{Code: exitNotRun}
		}
		result := streams.wait()
		result.Code, status = ExitOf(state)
		return result
	})
	if status.Signaled() {
		EndBy(status.Signal())
	}
	return code
}
