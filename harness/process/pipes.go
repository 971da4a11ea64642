//go:build linux

package process

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// pipes is one side of a pair of pipes that together carry both directions.
type pipes struct{ in, out *os.File }

func newPipes() (ours, theirs pipes, err error) {
	theirs.in, ours.out, err = os.Pipe()
	if err != nil {
		return pipes{}, pipes{}, err
	}
	ours.in, theirs.out, err = os.Pipe()
	if err != nil {
		return pipes{}, pipes{}, errors.Join(err, theirs.in.Close(), ours.out.Close())
	}
	widen(ours.in)
	widen(ours.out)
	return ours, theirs, nil
}

// widen enlarges a pipe's buffer to hold several frames of the agent protocol, so that snapshots are copied faster. The default
// of 64 KiB is less than one frame. The request can fail, because a user's pipes share 64 MiB (pipe(7)), but the pipe then
// still works.
func widen(pipe *os.File) {
	if conn, err := pipe.SyscallConn(); err == nil {
		_ = conn.Control(func(fd uintptr) { _, _ = unix.FcntlInt(fd, unix.F_SETPIPE_SZ, 256<<10) })
	}
}

func (p pipes) Read(b []byte) (int, error)  { return p.in.Read(b) }
func (p pipes) Write(b []byte) (int, error) { return p.out.Write(b) }
func (p pipes) Close() error                { return errors.Join(p.in.Close(), p.out.Close()) }
