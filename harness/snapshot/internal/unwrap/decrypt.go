package unwrap

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// lockedError marks the error of a file that the user's key or command does not open.
type lockedError struct{ error }

func (e lockedError) Unwrap() error { return e.error }

func (w *walk) readKeys() error {
	if w.AgeIdentity == "" {
		return nil
	}
	f, err := os.Open(w.AgeIdentity)
	if err != nil {
		return hint.Add(fmt.Errorf("read the keys of age: %w", err), "name the file that age-keygen wrote")
	}
	defer f.Close()
	if w.keys, err = age.ParseIdentities(f); err != nil { // its text may quote a key
		return hint.Add(fmt.Errorf("read the keys of age: %s is not a file of secret keys", w.AgeIdentity), "name the file that age-keygen wrote; for SSH keys and plugins use --decrypt-command 'age -d -i FILE'")
	}
	return nil
}

func (w *walk) decryptAge(in *stream) (io.Reader, error) {
	var r io.Reader = in
	if head, _ := in.Peek(len(armor.Header)); string(head) == armor.Header {
		r = armor.NewReader(in)
	}
	r, err := age.Decrypt(r, w.keys...)
	if errors.As(err, new(*age.NoIdentityMatchError)) {
		err = hint.Add(lockedError{dataset.Damage("it is encrypted by age, and not for any of the given keys")}, "find the key that the backup job encrypts for: a real restore needs it, too")
	}
	return r, err
}

// openByCommand looks into the output of the user's command. Its failure is not damage, because a key server that is
// down and a damaged file look the same from here.
func (w *walk) openByCommand(in *stream, out *layer) Identity {
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	var stderr tail
	cmd := exec.CommandContext(ctx, "sh", "-c", w.DecryptCommand)
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = in, &stderr, time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // without a terminal, a prompt fails and does not wait
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return out.failed(fmt.Errorf("run --decrypt-command: %w", err))
	}
	wait := sync.OnceValue(func() error {
		_, _ = cmd.Wait(), cmd.Cancel() // ProcessState and the outer layer have the errors; Cancel ends what is left
		err := fmt.Errorf("run --decrypt-command: %v; its last line: %q", cmd.ProcessState, words.LastLine(string(stderr)))
		switch code := cmd.ProcessState.ExitCode(); {
		case code == 0 && in.failure() == nil:
			return io.EOF
		case ctx.Err() != nil:
			err = context.Cause(ctx)
		case code != 126 && code != 127: // which sh returns for a program that it cannot run
			err = lockedError{err}
		}
		return hint.Add(err, "try it by hand, with the backup as its standard input: the key may be wrong, or the backup damaged")
	})
	defer func() { cancel(); _ = wait() }()
	out.r = readerFunc(func(p []byte) (int, error) {
		n, err := stdout.Read(p)
		if err != nil {
			err = wait()
		}
		return n, err
	})
	return w.open(w.newStream(out))
}

// tail keeps the last 1024 bytes that are written to it.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	*t = append(*t, p...)
	*t = (*t)[max(0, len(*t)-1024):]
	return len(p), nil
}
