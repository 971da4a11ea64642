package agent

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
)

// ask makes a request of the host's agent, if there is a session to it. doing, such as
// "run a script on", names the request in errors.
func (h *Host) ask(ctx context.Context, doing string, req request, s harness.Streams) (code int, err error) {
	l, why := h.session()
	if l == nil {
		return 0, h.wrap(doing, why)
	}
	if ctx.Err() != nil {
		return 0, h.wrap(doing, context.Cause(ctx))
	}
	code, err = l.ask(ctx, req, s)
	if errors.Is(err, errNoReply) {
		err = h.whyNoReply(l)
	}
	if err != nil {
		return code, h.wrap(doing, err)
	}
	return code, nil
}

// whyNoReply returns why a link ended in the middle of a request.
func (h *Host) whyNoReply(l *link) error {
	if now, down := h.session(); now != l && down != nil {
		return down
	}
	return harness.ErrAgentLost
}

// Run runs a POSIX sh script in the host's root directory, using the agent's shell (see internal/shell). Built-in commands take
// precedence over the host's programs. Background jobs are killed when the script ends.
func (h *Host) Run(ctx context.Context, script string) (harness.Output, error) {
	began := time.Now()
	var stdout, stderr clip.Clip
	code, err := h.ask(ctx, "run a script on", request{Verb: verbRun, Script: script}, harness.Streams{Out: &stdout, Err: &stderr})
	printed, dropped := stdout.Kept()
	complaints, more := stderr.Kept()
	return harness.Output{
		Stdout: string(printed), Stderr: string(complaints), Dropped: dropped + more,
		ExitCode: code, Duration: time.Since(began),
	}, err
}

// Exec runs the command argv in the host's root directory. The command is looked up among the shell's builtins, then the
// agent's commands (see internal/shell), then the host's programs. Background jobs keep running: see
// harness.EtcdState.LeftRunning.
//
// When ctx is done, the agent has a few seconds to stop the command and report its exit status; if it does not, code is 0. A
// nonzero exit status is not an error.
func (h *Host) Exec(ctx context.Context, argv []string, s harness.Streams) (code int, err error) {
	if len(argv) == 0 {
		return 0, h.wrap("run a command on", errors.New("no command specified"))
	}
	return h.ask(ctx, "run "+argv[0]+" on", request{Verb: verbExec, Argv: argv}, s)
}

// Upload writes a file, creating its parent directories, atomically (by rename).
func (h *Host) Upload(ctx context.Context, path string, mode fs.FileMode, content io.Reader) error {
	req := request{Verb: verbUpload, Path: path, Mode: mode.Perm()}
	_, err := h.ask(ctx, "upload "+path+" to", req, harness.Streams{In: content})
	return err
}

// UploadTree unpacks a tar stream under dir. Entries that would land outside
// dir (absolute, "..", through links), links that lead out of it, and whatever
// is neither a file, a directory nor a symbolic link are refused.
func (h *Host) UploadTree(ctx context.Context, dir string, tar io.Reader) error {
	_, err := h.ask(ctx, "upload a directory into "+dir+" on", request{Verb: verbUploadTree, Path: dir}, harness.Streams{In: tar})
	return err
}

// Download copies a file's content to w. If the file is not there the error
// wraps fs.ErrNotExist.
func (h *Host) Download(ctx context.Context, path string, w io.Writer) error {
	_, err := h.ask(ctx, "download "+path+" from", request{Verb: verbDownload, Path: path}, harness.Streams{Out: w})
	return err
}

// DownloadTree writes dir as a tar stream, with names relative to dir. On error, the output is incomplete. etcd may be writing
// to dir: files that disappear are omitted, and files that grow are truncated.
func (h *Host) DownloadTree(ctx context.Context, dir string, w io.Writer) error {
	doing := "download the directory " + dir + " from"
	zipped, received := io.Pipe()
	unzipped := make(chan error, 1)
	go func() {
		err := crew.Surely(func() error { return unzip(w, zipped) })
		unzipped <- err
		_ = zipped.CloseWithError(err) // nothing more is received
	}()
	_, err := h.ask(ctx, doing, request{Verb: verbDownloadTree, Path: dir}, harness.Streams{Out: received})
	_ = received.CloseWithError(err) // nil: the end of the stream
	if broken := <-unzipped; err == nil && broken != nil {
		return h.wrap(doing, broken)
	}
	return err
}

func unzip(w io.Writer, r io.Reader) error {
	zipped, err := gzip.NewReader(r)
	if err != nil {
		return err
	}
	return restoreZeros(w, zipped)
}

// Signal sends a signal to etcd, and fails if etcd is not running. For SIGSTOP and SIGCONT it waits until etcd has paused or
// resumed.
func (h *Host) Signal(ctx context.Context, sig syscall.Signal) error {
	_, err := h.ask(ctx, fmt.Sprintf("send signal %q to etcd on", sig), request{Verb: verbSignal, Signal: int(sig)}, harness.Streams{})
	return err
}

// Etcd returns the state of etcd as the agent sees it now.
func (h *Host) Etcd(ctx context.Context) (harness.EtcdState, error) {
	const doing = "get the state of etcd on"
	var text bytes.Buffer
	if _, err := h.ask(ctx, doing, request{Verb: verbEtcd}, harness.Streams{Out: &text}); err != nil {
		return harness.EtcdState{}, err
	}
	var n lifecycle.Status
	if err := json.Unmarshal(text.Bytes(), &n); err != nil {
		return harness.EtcdState{}, h.wrap(doing, err)
	}
	h.storeStatus(n)
	return n.State, nil
}

// Slowdown returns the ratio of elapsed time to CPU time for a short computation on the host.
func (h *Host) Slowdown(ctx context.Context) (factor int, err error) {
	var text bytes.Buffer
	if _, err := h.ask(ctx, "measure the slowdown of", request{Verb: verbSlowdown}, harness.Streams{Out: &text}); err != nil {
		return 0, err
	}
	return strconv.Atoi(text.String())
}

// AwaitEtcd waits until etcd's state satisfies cond. It begins with a fresh state, which reflects the manifest changes of all
// completed scripts and uploads. It may skip short-lived states, but a condition on a counter (Starts, Exits) cannot be missed.
func (h *Host) AwaitEtcd(ctx context.Context, what string, cond func(harness.EtcdState) bool) (harness.EtcdState, error) {
	doing := "await " + what + " on"
	if _, err := h.Etcd(ctx); err != nil && ctx.Err() == nil {
		return harness.EtcdState{}, fmt.Errorf("%s %s: %w", doing, h.spec.Name, err)
	}
	for {
		h.mu.Lock()
		state := h.latest.State
		up := h.link != nil
		why := h.down
		changed := h.changed
		h.mu.Unlock()
		if !up {
			return state, h.wrap(doing, why)
		}
		if cond(state) {
			return state, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return state, fmt.Errorf("%s %s: %w; last state of etcd: %s", doing, h.spec.Name, context.Cause(ctx), state)
		}
	}
}
