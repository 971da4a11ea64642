//go:build linux

package lifecycle

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
)

const (
	maxLogFile   = 32 << 20 // bytes; then the file is renamed to path + ".1"
	maxLogQueued = 4 << 20  // bytes waiting for a session
	maxLogLine   = 64 << 10 // bytes; a longer line is cut into several pieces
)

// Log writes etcd's output to a file on the host, and queues it for the harness. A slow or disconnected harness never blocks
// etcd: the oldest lines are dropped and replaced by a note with their count.
type Log struct {
	path string

	mu      sync.Mutex
	queue   [][]byte
	queued  int           // bytes in queue
	dropped int           // lines since the last fetch
	more    chan struct{} // closed and replaced when a line arrives
	file    *os.File      // nil: could not be opened
	size    int64
}

// NewLog returns a log that has no file before Open.
func NewLog(path string) *Log { return &Log{path: path, more: make(chan struct{})} }

// Consume adds lines until r ends, and returns the reason that they give for etcd's exit.
func (l *Log) Consume(r io.Reader) (words string) {
	lines := bufio.NewReaderSize(r, maxLogLine)
	var last LastWords
	for {
		line, err := lines.ReadSlice('\n')
		if len(line) > 0 {
			l.Add(line)
			last.Add(line)
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return last.String()
		}
	}
}

// Open opens the file. It is called at every start of etcd, because an operator may have removed the file or its directory.
func (l *Log) Open() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closeFile()
	if err := os.MkdirAll(filepath.Dir(l.path), 0o755); err != nil {
		return err
	}
	return l.openFile()
}

func (l *Log) openFile() error {
	file, err := os.OpenFile(l.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	l.file = file
	l.size = info.Size()
	return nil
}

// Close closes the file.
func (l *Log) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closeFile()
}

func (l *Log) closeFile() {
	if l.file != nil {
		_ = l.file.Close() // the queue has the lines anyway
		l.file = nil
	}
}

// Add appends a line, which must include its newline.
func (l *Log) Add(line []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.keep(line)
	l.queue = append(l.queue, bytes.Clone(line))
	l.queued += len(line)
	for l.queued > maxLogQueued {
		l.queued -= len(l.queue[0])
		l.queue[0] = nil
		l.queue = l.queue[1:]
		l.dropped++
	}
	close(l.more)
	l.more = make(chan struct{})
}

// keep writes a line to the file. On error it only closes the file, so that the harness still gets the log when the disk is
// full.
func (l *Log) keep(line []byte) {
	if l.file == nil {
		return
	}
	if l.size+int64(len(line)) > maxLogFile {
		l.closeFile()
		err := os.Rename(l.path, l.path+".1")
		if (err != nil && !errors.Is(err, os.ErrNotExist)) || l.openFile() != nil {
			return
		}
	}
	n, err := l.file.Write(line)
	l.size += int64(n)
	if err != nil {
		l.closeFile()
	}
}

// Stream writes the log, until ctx ends or a write fails.
func (l *Log) Stream(ctx context.Context, w io.Writer) {
	for {
		text, err := l.Fetch(ctx)
		if err == nil {
			_, err = w.Write(text)
		}
		if err != nil {
			return
		}
	}
}

// Fetch waits until lines are queued, and then removes and returns them all.
func (l *Log) Fetch(ctx context.Context) ([]byte, error) {
	for {
		l.mu.Lock()
		more := l.more
		if len(l.queue) > 0 {
			defer l.mu.Unlock()
			text := make([]byte, 0, l.queued+128)
			if l.dropped > 0 {
				text = fmt.Appendf(text, "[firedrill: %d lines of etcd's log were dropped here; %s on the host may have them]\n", l.dropped, l.path)
			}
			for _, line := range l.queue {
				text = append(text, line...)
			}
			l.queue = nil
			l.queued = 0
			l.dropped = 0
			return text, nil
		}
		l.mu.Unlock()
		select {
		case <-more:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
