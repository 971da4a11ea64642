package bastion

import (
	"archive/tar"
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// Copy copies a file or a directory between the operator's machine and a host, or a backup to
// either.
//
// From and To are NAME:PATH on a host, "-" for the streams, a name below Backups, or a local
// path. At most one is on a host. If To ends in "/" or is a local directory, the copy goes into
// it under the name of From. A directory is merged into one that exists.
type Copy struct {
	Socket, By string
	Backups    string // the value of BackupsVariable; may be empty
	From, To   string
	// Tree means that From is a directory. It must be set for a directory on a host whose path does not end in "/", and for "-"
	// to be treated as a tar stream.
	Tree bool
	// Streams are read or written when an operand is "-". Err receives messages for the operator.
	Streams harness.Streams
}

// streamMode is the mode of files that come from a stream or a store: they often hold secrets.
const streamMode fs.FileMode = 0o600

// Run performs the copy, and returns a code and an error as Do does. Invalid operands are rejected before anything is sent.
func (c Copy) Run(ctx context.Context) (code int, err error) {
	from, to, tree, err := c.operands()
	if err != nil {
		return CodeBroke, fmt.Errorf("copy %s to %s: %w", c.From, c.To, err)
	}
	switch {
	case from.kind == backup && to.kind == onHost:
		return c.backupToHost(ctx, from, to)
	case from.kind == backup:
		return c.receive(ctx, c.fetch(from), to)
	case from.kind == onHost && tree:
		return c.receiveTree(ctx, c.call(GetTree, from.host, from.path), to)
	case from.kind == onHost:
		return c.receive(ctx, c.call(Get, from.host, from.path), to)
	case tree:
		return c.sendTree(ctx, from, c.call(PutTree, to.host, to.path))
	}
	return c.send(ctx, from, to)
}

func (c Copy) call(verb string, args ...string) Call { return Call{By: c.By, Verb: verb, Args: args} }

// fetch returns the call for a backup, or for the certificates.
func (c Copy) fetch(o operand) Call {
	if o.path == BundleName {
		return c.call(Bundle)
	}
	return c.call(Backup, o.path)
}

func (c Copy) do(ctx context.Context, call Call, in io.Reader, out io.Writer) (int, error) {
	return Do(ctx, c.Socket, call, harness.Streams{In: in, Out: out, Err: c.Streams.Err})
}

// send sends a file or a stream.
func (c Copy) send(ctx context.Context, from, to operand) (int, error) {
	in, mode := c.Streams.In, streamMode
	if from.kind == here {
		file, err := os.Open(from.path)
		if err != nil {
			return CodeBroke, err
		}
		defer file.Close()
		info, err := file.Stat()
		if err != nil {
			return CodeBroke, err
		}
		in = file
		if info.Mode().IsRegular() {
			mode = info.Mode().Perm()
		}
	}
	return c.do(ctx, c.call(Put, to.host, to.path, FormatMode(mode)), in, nil)
}

// errReaderDone is the error of a pipe's writer after its reader's call has ended.
var errReaderDone = errors.New("the receiver has stopped reading")

// sendTree sends a directory as a tar stream, or a tar stream as it is.
func (c Copy) sendTree(ctx context.Context, from operand, call Call) (int, error) {
	if from.kind == stream {
		return c.do(ctx, call, c.Streams.In, nil)
	}
	root, err := os.OpenRoot(from.path)
	if err != nil {
		return CodeBroke, err
	}
	defer root.Close()
	in, packed := io.Pipe()
	var packing crew.Crew
	packing.Go(func() {
		archive := tar.NewWriter(packed)
		err := files.Pack(root, ".", archive, nil)
		if err == nil {
			err = archive.Close()
		}
		_ = packed.CloseWithError(err) // a nil error signals EOF
	})
	code, err := c.do(ctx, call, in, nil)
	_ = in.CloseWithError(errReaderDone)
	packing.Wait()
	return code, err
}

// receive writes a call's output to a stream, or to a file, which appears when it is complete.
func (c Copy) receive(ctx context.Context, call Call, to operand) (code int, err error) {
	if to.kind == stream {
		return c.do(ctx, call, nil, c.Streams.Out)
	}
	mode := streamMode
	info, err := os.Stat(to.path)
	switch {
	case err == nil && !info.Mode().IsRegular(): // a device or a pipe
		file, err := os.OpenFile(to.path, os.O_WRONLY, 0)
		if err != nil {
			return CodeBroke, err
		}
		code, err = c.do(ctx, call, nil, file)
		return code, errors.Join(err, file.Close())
	case err == nil:
		mode = info.Mode().Perm()
	}
	to.path = resolveSymlinks(to.path)
	unfinished := errors.New("the file is incomplete")
	replaced := files.Replace(to.path, mode, func(w io.Writer) error {
		code, err = c.do(ctx, call, nil, w)
		if err == nil && code != 0 {
			return unfinished
		}
		return err
	})
	switch {
	case errors.Is(replaced, unfinished):
		return code, nil
	case replaced != nil && err == nil:
		return CodeBroke, replaced
	}
	return code, err
}

// resolveSymlinks resolves the symlinks in a path. If that fails, it returns the path unchanged.
func resolveSymlinks(name string) string {
	if file, err := filepath.EvalSymlinks(name); err == nil {
		return file
	}
	return name
}

// receiveTree unpacks a call's output, or writes it to a stream as it is.
func (c Copy) receiveTree(ctx context.Context, call Call, to operand) (int, error) {
	if to.kind == stream {
		return c.do(ctx, call, nil, c.Streams.Out)
	}
	out, printed := io.Pipe()
	var unpacking crew.Crew
	var unpacked error
	unpacking.Go(func() {
		unpacked = unpackTo(to.path, out)
		_ = out.CloseWithError(unpacked)
	})
	code, err := c.do(ctx, call, nil, printed)
	_ = printed.CloseWithError(err) // a nil error signals EOF
	unpacking.Wait()
	switch {
	case err != nil && (unpacked == nil || errors.Is(unpacked, err)):
		return code, err
	case err == nil && code != 0:
		return code, nil
	case unpacked != nil:
		return CodeBroke, fmt.Errorf("extract into %s: %w", to.path, unpacked)
	}
	return code, nil
}

// unpackTo extracts a tar stream under dir. It creates dir only when the first byte arrives.
func unpackTo(dir string, r io.Reader) error {
	arrived := bufio.NewReaderSize(r, 64<<10)
	if _, err := arrived.Peek(1); errors.Is(err, io.EOF) {
		return errors.New("the host sent nothing")
	} else if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := files.Unpack(root, arrived, nil); err != nil {
		return err
	}
	// Drain the stream, which may continue after the end of the archive.
	_, err = io.Copy(io.Discard, arrived)
	return err
}

// backupToHost copies a backup to a host. It starts writing only when data arrives, so nothing is left on the host if the drill
// refuses to send the backup.
func (c Copy) backupToHost(ctx context.Context, from, to operand) (int, error) {
	fetched, out := io.Pipe()
	var fetching crew.Crew
	var code int
	var err error
	fetching.Go(func() {
		code, err = c.do(ctx, c.fetch(from), nil, out)
		end := err
		if end == nil && code != 0 {
			end = errors.New("the backup is incomplete")
		}
		_ = out.CloseWithError(end) // a nil error signals EOF
	})
	arrived := bufio.NewReaderSize(fetched, 64<<10)
	putCode := 0
	var putErr error
	if _, empty := arrived.Peek(1); empty == nil || errors.Is(empty, io.EOF) {
		// Put prints nothing, so that only one call writes to c.Streams.Err.
		putCode, putErr = Do(ctx, c.Socket, c.call(Put, to.host, to.path, FormatMode(streamMode)), harness.Streams{In: arrived})
	}
	_ = fetched.CloseWithError(errReaderDone)
	fetching.Wait()
	if (err != nil && !errors.Is(err, errReaderDone)) || (err == nil && code != 0) {
		return code, err
	}
	return putCode, putErr
}
