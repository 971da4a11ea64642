package clusterimport

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	loginTimeout   = 5 * time.Minute // ssh may ask for a password
	commandTimeout = time.Minute
	exitTimeout    = 2 * time.Second
	maxOutput      = 4 << 20
	maxCommands    = 3000 // for each host; a node needs about 100
)

// shell is an ssh session on a node. After its first error it runs no more commands.
type shell struct {
	host    string
	options Options
	ssh     *exec.Cmd
	end     context.CancelFunc
	input   io.WriteCloser
	output  *os.File
	parts   *bufio.Scanner // splits the output at mark, a random delimiter
	mark    string
	count   int
	err     error

	absentMessages map[command][]string // what each command says about a path that does not exist
}

// answer is the result of a command.
type answer struct {
	output, status, complaint string
}

func (a answer) ok() bool { return a.status == "0" }

func (a answer) text() string { return strings.TrimSpace(a.output) }

func sshArgs(host string, options []string) []string {
	return slices.Concat(options, []string{"-T", "--", host, "env LC_ALL=C sh"})
}

// framed wraps a command so that the shell prints its output, the delimiter mark, its exit status and standard error, and the
// delimiter again.
func framed(line, mark string) string {
	return fmt.Sprintf(`{ e=$(%s 2>&1 >&3 </dev/null); } 3>&1; printf '%s%%s %%s%[2]s' "$?" "$e"`+"\n", line, mark)
}

// messages is an io.Writer that forwards ssh's own messages line by line, because they may ask the user to approve the login.
type messages func(line string)

func (say messages) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		say(strings.TrimSpace(line))
	}
	return len(text), nil
}

// login starts ssh, and waits for the node's shell.
func login(ctx context.Context, host string, o Options) (*shell, error) {
	s := &shell{host: host, options: o, mark: rand.Text(), absentMessages: map[command][]string{}}
	if err := s.start(ctx); err != nil {
		return nil, hint.Add(fmt.Errorf("start ssh: %w", err), "the import uses the ssh on your PATH")
	}
	if _, err := s.exchange(":", loginTimeout); err != nil { // discards any greeting that the user's profile prints
		s.close()
		return nil, hint.Add(fmt.Errorf("cannot log in: %w (ssh: %s)", err, s.ssh.ProcessState),
			"check that `ssh %s true` works; use USER@HOST for another user, and pass options with --ssh-arg", words.Quote(host))
	}
	return s, nil
}

func (s *shell) start(ctx context.Context) (err error) {
	ctx, s.end = context.WithCancel(ctx)
	s.ssh = exec.CommandContext(ctx, "ssh", sshArgs(s.host, s.options.SSHArgs)...)
	s.ssh.Cancel = func() error { return s.ssh.Process.Signal(syscall.SIGTERM) } // so that it restores the terminal
	s.ssh.WaitDelay = exitTimeout
	s.ssh.Stderr = messages(func(line string) { s.options.say("%s: %s", s.host, line) })
	var theirs *os.File
	if s.output, theirs, err = os.Pipe(); err != nil {
		return err
	}
	defer theirs.Close()
	context.AfterFunc(ctx, func() { _ = s.output.Close() }) // a shared connection may keep the other end open
	s.ssh.Stdout = theirs
	s.parts = bufio.NewScanner(s.output)
	s.parts.Buffer(nil, maxOutput)
	s.parts.Split(s.splitAtMark)
	if s.input, err = s.ssh.StdinPipe(); err == nil {
		err = s.ssh.Start()
	}
	if err != nil {
		s.end()
	}
	return err
}

func (s *shell) splitAtMark(data []byte, _ bool) (advance int, part []byte, err error) {
	if part, _, found := bytes.Cut(data, []byte(s.mark)); found {
		return len(part) + len(s.mark), part, nil
	}
	return 0, nil, nil
}

// close logs out. All answers have been checked, so the exit status does not matter.
func (s *shell) close() {
	defer s.end()
	defer time.AfterFunc(exitTimeout, s.end).Stop()
	_ = s.input.Close()
	_ = s.ssh.Wait()
}

var errEnded = errors.New("the connection was closed")

func (s *shell) exchange(line string, timeout time.Duration) (answer, error) {
	if err := s.output.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return answer{}, err
	}
	if _, err := io.WriteString(s.input, framed(line, s.mark)); err != nil {
		return answer{}, errEnded
	}
	var parts []string
	for len(parts) < 2 && s.parts.Scan() {
		parts = append(parts, s.parts.Text())
	}
	switch {
	case errors.Is(s.parts.Err(), os.ErrDeadlineExceeded):
		return answer{}, fmt.Errorf("no response within %s", words.Roughly(timeout))
	case errors.Is(s.parts.Err(), bufio.ErrTooLong):
		return answer{}, fmt.Errorf("the response exceeds %s", words.Bytes(maxOutput))
	case len(parts) < 2:
		return answer{}, errEnded
	}
	status, complaint, _ := strings.Cut(parts[1], " ")
	return answer{parts[0], status, complaint}, nil
}

func (s *shell) fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

func (s *shell) send(line string) answer { return s.sendWithSecret("", line) }

// sendWithSecret gives a command a line on its standard input. printf is built into the shell, so no process has that line
// among its arguments. No message shows it.
func (s *shell) sendWithSecret(secret, line string) answer {
	s.count++
	if s.count > maxCommands {
		s.fail(fmt.Errorf("reading the host's files requires more than %s; stopped at `%s`", words.Count(maxCommands, "command"), line))
	}
	if s.err != nil {
		return answer{}
	}
	if s.options.Verbose {
		s.options.say("%s$ %s", s.host, line)
	}
	sent := line
	if secret != "" {
		sent = `{ printf '%s\n' ` + words.SingleQuote(secret) + " | " + line + "; }"
	}
	a, err := s.exchange(sent, commandTimeout)
	if err != nil {
		s.fail(fmt.Errorf("run `%s`: %w", line, err))
	}
	return a
}

// denied also matches curl's errors for a certificate or a key that it cannot read.
var denied = lazyregexp.New(`[Pp]ermission denied|^curl: \((2|43|58|77)\)|^curl: .*does not exist`)

// try runs a command that may fail. It also returns the line that ran last.
func (s *shell) try(c command, values ...string) (_ answer, line string) {
	return s.tryWithSecret("", c, values...)
}

func (s *shell) tryWithSecret(secret string, c command, values ...string) (_ answer, line string) {
	line = c.with(values...)
	a := s.sendWithSecret(secret, line)
	if a.ok() || !c.maySudo || !denied.MatchString(a.complaint) || strings.Contains(a.complaint, "etcdserver: ") {
		return a, line
	}
	line = sudo + line
	return s.sendWithSecret(secret, line), line
}

const sudo = "sudo -n "

// ask returns the output of a command, or "" if it fails.
func (s *shell) ask(c command, values ...string) string {
	if a, _ := s.try(c, values...); a.ok() {
		return a.text()
	}
	return ""
}

// need runs a required command. A failure ends the session, unless the file does not exist or grep found no match.
func (s *shell) need(c command, values ...string) answer {
	a, line := s.try(c, values...)
	hasPath := len(values) == 1 && path.IsAbs(values[0])
	if a.ok() || (a.status == "1" && a.text() == "0") || (hasPath && s.isAbsent(c, values[0], a)) {
		return a
	}
	err := fmt.Errorf("`%s` failed with exit status %s: %s", line, a.status, words.LastLine(a.complaint))
	if strings.HasPrefix(line, sudo) {
		err = hint.Add(err, "the ssh user cannot read this path: log in as root, or as a user who can sudo without a password or terminal; "+
			"--dry-run lists the commands")
	}
	s.fail(err)
	return answer{}
}
