package record

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// HostLog writes etcd's log to hosts/<name>/etcd.log, and keeps the last lines in memory for error messages. A replacement host
// with the same name continues the same log.
type HostLog struct {
	host  string
	broke func(error) // called if the log cannot be written
	full  func()      // called if etcd logs that the disk is full

	peering chan struct{} // closed when etcd first logs servesPeers
	peered  sync.Once

	mu       sync.Mutex
	mask     func(lines string) string
	unmasked []byte // the beginning of a line
	file     *files.Record
	withheld *withheldLog // redacts the log before writing to file; nil: no redaction
	boot     int64        // the size of the log when the host last booted
	tail     []byte
	// elections counts the elections that etcd has started.
	elections int
	partial   []byte // the beginning of a line
	peers     peerLog
	rejection lastRejection
	more      chan struct{} // closed and replaced when something was logged
}

// servesPeers is logged by etcd 3.4 and later when it starts accepting peer requests.
const servesPeers = "serving peer traffic"

// startsElection is what raft logs when a member has heard of no leader for an election time-out.
const startsElection = "is starting a new election"

const tailBytes = 4096

// maxLogLine is the length in bytes above which an incomplete line is masked and stored without waiting for its end.
const maxLogLine = 1 << 20

// newHostLog creates the log of a host in a run directory. broke is called if the log cannot be written, and full if etcd
// reports a full disk.
func newHostLog(dir, host string, mask func(string) string, broke func(error), full func()) (*HostLog, error) {
	parent := filepath.Join(dir, "hosts", host)
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return nil, fmt.Errorf("create the directory for %s's log: %w", host, err)
	}
	f, err := files.Begin(filepath.Join(parent, "etcd.log"))
	if err != nil {
		return nil, fmt.Errorf("open %s's log: %w", host, err)
	}
	return &HostLog{host: host, broke: broke, full: full, mask: mask, file: f, peering: make(chan struct{}), more: make(chan struct{})}, nil
}

// beginWithholding starts redacting the stored log, and writes the unredacted log to path.
func (l *HostLog) beginWithholding(filter *withhold.Filter, path string) error {
	complete, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("open %s's log: %w", l.host, err)
	}
	l.withheld = &withheldLog{filter: filter, stored: l.file, complete: complete}
	return nil
}

func (l *HostLog) Write(p []byte) (int, error) {
	n, err := l.keep(p)
	if diskspace.IsFullIn(string(p)) {
		l.full() // called after keep, so that Last includes this line
	}
	return n, err
}

func (l *HostLog) keep(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.readLines(p)
	l.unmasked = append(l.unmasked, p...)
	end := len(l.unmasked)
	if end <= maxLogLine {
		end = bytes.LastIndexByte(l.unmasked, '\n') + 1
	}
	if err := l.store(end); err != nil {
		l.broke(err)
		return 0, err
	}
	return len(p), nil
}

// store masks and saves the first n bytes of unmasked; l.mu is held.
func (l *HostLog) store(n int) error {
	if n == 0 {
		return nil
	}
	lines := l.mask(string(l.unmasked[:n]))
	l.unmasked = append(l.unmasked[:0], l.unmasked[n:]...)

	l.tail = append(l.tail, lines...)
	if extra := len(l.tail) - tailBytes; extra > 0 {
		l.tail = append(l.tail[:0], l.tail[extra:]...)
	}
	var to io.Writer = l.file
	if l.withheld != nil {
		to = l.withheld
	}
	_, err := io.WriteString(to, lines)
	close(l.more)
	l.more = make(chan struct{})
	if err != nil {
		return fmt.Errorf("save the log of etcd on %s: %w", l.host, err)
	}
	return nil
}

// readLines passes each line that p completes to the readers of the log.
func (l *HostLog) readLines(p []byte) {
	for part := range bytes.Lines(p) {
		if len(l.partial) < tailBytes { // the message comes early in a line
			l.partial = append(l.partial, part...)
		}
		if part[len(part)-1] == '\n' {
			l.peers.read(l.partial)
			l.rejection.read(l.partial)
			l.elections += bytes.Count(l.partial, []byte(startsElection))
			if bytes.Contains(l.partial, []byte(servesPeers)) {
				l.peered.Do(func() { close(l.peering) })
			}
			l.partial = l.partial[:0]
		}
	}
}

// Path returns the file that has the complete log.
func (l *HostLog) Path() string {
	if l.withheld != nil {
		return l.withheld.complete.Name()
	}
	return l.file.Name()
}

// CameUp notes the log offset at which the host has booted. Call it after all output of the previous boot has arrived, and
// before any of the new one.
func (l *HostLog) CameUp() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.store(len(l.unmasked)); err != nil {
		l.broke(err)
	}
	l.boot = l.file.Size()
	if l.withheld != nil {
		l.boot = l.withheld.completeSize
	}
}

// SinceUp returns the file offset at which the log of the current boot begins.
func (l *HostLog) SinceUp() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.boot
}

// Elections returns how many elections etcd has logged.
func (l *HostLog) Elections() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.elections
}

// Grown returns a channel that is closed on the next write.
func (l *HostLog) Grown() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.more
}

// AwaitPeerPort waits until etcd has started accepting peer requests, or until the timeout. A nil log returns at once.
func (l *HostLog) AwaitPeerPort(ctx context.Context, timeout time.Duration) error {
	if l == nil {
		return nil
	}
	select {
	case <-l.peering:
	case <-time.After(timeout):
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}

// Last returns the last n lines, without blank lines, repetitions and usage text. etcd prints its usage after every error about
// a flag, which would hide that error.
func (l *HostLog) Last(n int) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var telling []string
	for line := range strings.Lines(string(l.tail)) {
		line = strings.TrimRight(line, "\n")
		if line == "" || line == "Usage:" || strings.HasPrefix(line, "  ") {
			continue
		}
		telling = append(telling, line)
	}
	if len(telling) == 0 {
		return "(the log is empty)"
	}
	telling = slices.Compact(telling)
	return strings.Join(telling[max(0, len(telling)-n):], "\n")
}

// Intact returns an error if anything else has modified the file.
func (l *HostLog) Intact() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.file.Intact()
}

// Close closes the file; writing afterwards is an error.
func (l *HostLog) Close() (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err = l.store(len(l.unmasked))
	if l.withheld != nil {
		err = errors.Join(err, l.withheld.complete.Close())
	}
	return errors.Join(err, l.file.Close())
}
