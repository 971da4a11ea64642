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

	"github.com/etcd-firedrill/firedrill/harness/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/diskfull"
)

// HostLog is hosts/<name>/etcd.log: everything that etcd logged on hosts of this name, and
// the last lines for error messages.
type HostLog struct {
	host  string
	broke func(error) // told what makes the record useless
	full  func()      // told that etcd found no space on the host

	peering chan struct{} // closed when etcd was first seen to take its peers' requests
	peered  sync.Once

	mu       sync.Mutex
	file     *files.Record
	withheld *withheldLog // leads to file; nil: file has the complete log
	boot     int64        // how much of it is of before the machine came up that is there now
	tail     []byte
	// elections counts the elections that etcd has started.
	elections int
	peers     peerLog
	more      chan struct{} // closed and replaced when something was logged
}

// servesPeers is what etcd, 3.4 and later, logs when it takes its peers' requests.
const servesPeers = "serving peer traffic"

// startsElection is what raft logs when a member has heard of no leader for an election time-out.
const startsElection = "is starting a new election"

const tailBytes = 4096

// newHostLog begins the log of a host in a run directory. broke is called if it cannot be
// kept, and full if etcd finds no space on the host.
func newHostLog(dir, host string, broke func(error), full func()) (*HostLog, error) {
	parent := filepath.Join(dir, "hosts", host)
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return nil, fmt.Errorf("create the directory for %s's log: %w", host, err)
	}
	f, err := files.Begin(filepath.Join(parent, "etcd.log"))
	if err != nil {
		return nil, fmt.Errorf("open %s's log: %w", host, err)
	}
	return &HostLog{host: host, broke: broke, full: full, file: f, peering: make(chan struct{}), more: make(chan struct{})}, nil
}

// beginWithholding filters the stored log, and keeps the complete log at a path.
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
	if diskfull.In(string(p)) {
		l.full() // the line is among the last ones by now
	}
	return n, err
}

func (l *HostLog) keep(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.peers.add(p)
	l.tail = append(l.tail, p...)
	// The words may have begun in the previous write.
	l.elections += bytes.Count(l.tail[max(0, len(l.tail)-len(p)-len(startsElection)+1):], []byte(startsElection))
	if extra := len(l.tail) - tailBytes; extra > 0 {
		l.tail = append(l.tail[:0], l.tail[extra:]...)
	}
	if bytes.Contains(l.tail, []byte(servesPeers)) {
		l.peered.Do(func() { close(l.peering) })
	}
	var to io.Writer = l.file
	if l.withheld != nil {
		to = l.withheld
	}
	n, err := to.Write(p)
	if err != nil {
		err = fmt.Errorf("save the log of etcd on %s: %w", l.host, err)
		l.broke(err)
	}
	close(l.more)
	l.more = make(chan struct{})
	return n, err
}

// Path returns the file that has the complete log.
func (l *HostLog) Path() string {
	if l.withheld != nil {
		return l.withheld.complete.Name()
	}
	return l.file.Name()
}

// CameUp begins what a machine logs that has just come up, a new one or the same: nothing
// of it has arrived, and all that the one before logged has.
func (l *HostLog) CameUp() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.boot = l.file.Size()
	if l.withheld != nil {
		l.boot = l.withheld.completeSize
	}
}

// SinceUp is where in the file it begins.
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

// Grown is closed when something more was logged.
func (l *HostLog) Grown() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.more
}

// AwaitPeerPort waits until etcd took its peers' requests once, or until the timeout. A nil log returns at once.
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

// Last returns the last n lines that say something: an etcd that does not like
// a flag says so in one line, and then how it is used, each time it is started.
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

// Intact is an error where the file is not what was written to it.
func (l *HostLog) Intact() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.file.Intact()
}

// Close closes the file; writing afterwards is an error.
func (l *HostLog) Close() (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.withheld != nil {
		err = l.withheld.close()
	}
	return errors.Join(err, l.file.Close())
}
