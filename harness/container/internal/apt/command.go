//go:build linux

package apt

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// run returns the output of one of apt's programs. Its error has no credentials.
func run(ctx context.Context, env []string, argv ...string) (string, error) {
	c := exec.CommandContext(ctx, argv[0], argv[1:]...)
	c.Env = append(append(os.Environ(), "LC_ALL=C"), env...)
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) } // apt downloads in child processes
	var complaints strings.Builder
	c.Stderr = &complaints
	out, err := c.Output()
	switch {
	case err == nil:
		return string(out), nil
	case ctx.Err() != nil:
		return "", context.Cause(ctx)
	}
	return "", fmt.Errorf("%s: %s", argv[0], cmp.Or(firstError(complaints.String()), err.Error()))
}

var errorLine = lazyregexp.New(`(?m)^(?:E|Error): (.*)$`)

// firstError returns the first error in apt's messages. The later ones follow from it.
func firstError(messages string) string {
	if found := errorLine.FindStringSubmatch(messages); found != nil {
		messages = found[1]
	}
	return words.Clip(withoutLogin(strings.Join(strings.Fields(messages), " ")), 300)
}

// urlLogin captures the user and the password of a URL. As for apt, they end at the last "@" before the path.
var urlLogin = lazyregexp.New(`://([^/\s:]*):?([^/\s]*)@`)

func withoutLogin(text string) string { return urlLogin.ReplaceAllString(text, "://") }

// setting returns the value of a key in this machine's configuration of apt, or "". See apt-config(8) for the suffixes /f and /d.
func setting(ctx context.Context, key string) string {
	out, _ := run(ctx, nil, "apt-config", "shell", "V", key) // apt-get reports a damaged configuration
	value := strings.TrimSuffix(strings.TrimPrefix(out, "V='"), "'\n")
	return strings.ReplaceAll(value, `'\''`, "'")
}
