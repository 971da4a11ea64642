//go:build linux

package cli

import (
	"bytes"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// runLog collects the output of firedrill, and can pause firedrill by not reading it.
//
// Its pipe holds a single write: it is in packet mode, and has room for one packet (see O_DIRECT in pipe(2)). So firedrill
// blocks in the second write after the last one that was read.
type runLog struct {
	paused   atomic.Bool
	complete atomic.Bool
	resume   func()

	mu   sync.Mutex
	text bytes.Buffer
}

// newRunLog returns a log, and the file that leads to it. The log pauses after the text pauseAt, unless that is empty.
func newRunLog(pauseAt string) (*runLog, *os.File, error) {
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_DIRECT|unix.O_CLOEXEC); err != nil {
		return nil, nil, err
	}
	if _, err := unix.FcntlInt(uintptr(ends[1]), unix.F_SETPIPE_SZ, os.Getpagesize()); err != nil {
		return nil, nil, err
	}

	resumed := make(chan struct{})
	l := &runLog{resume: sync.OnceFunc(func() { close(resumed) })}
	go l.read(os.NewFile(uintptr(ends[0]), "log"), pauseAt, resumed)
	return l, os.NewFile(uintptr(ends[1]), "output"), nil
}

func (l *runLog) read(pipe *os.File, pauseAt string, resumed <-chan struct{}) {
	defer l.complete.Store(true)
	defer pipe.Close()

	packet := make([]byte, os.Getpagesize())
	for {
		n, err := pipe.Read(packet)
		if err != nil {
			return
		}
		l.mu.Lock()
		l.text.Write(packet[:n])
		l.mu.Unlock()

		if pauseAt != "" && bytes.Contains(packet[:n], []byte(pauseAt)) {
			l.paused.Store(true)
			<-resumed
		}
	}
}

func (l *runLog) isPaused() bool { return l.paused.Load() }

// isComplete reports whether all writers have closed the pipe.
func (l *runLog) isComplete() bool { return l.complete.Load() }

func (l *runLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
