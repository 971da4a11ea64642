package disks

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
)

// How much of a file tells whose it is. The two first pages of a database change with every
// commit. The beginning of the oldest log file is never written again, and holds what only this
// history has.
const (
	LogHead      = 4 << 10
	DatabaseHead = 8 << 10

	logEnd  = 256 // bytes at the end of LogHead, of which some are written if all before are
	magicAt = 16  // in bbolt's first page
)

var magic = []byte{0xed, 0xda, 0x0c, 0xed}

// Heads is how the files of etcd's data begin on a host.
type Heads struct {
	IsDatabase, LogWritten bool // the one begins as one, the beginning of the other is written
	IsArchive              bool // the one begins as an archive instead
	LogRestored            bool // see harness.HostDisk
	Database, Log          [sha256.Size]byte
}

// ReadHeads reads the beginnings of a database and of the oldest file of a write-ahead log, "" for no log.
func ReadHeads(ctx context.Context, h harness.Host, db, log string) (is Heads, err error) {
	pages, err := Beginning(ctx, h, db, DatabaseHead)
	if err != nil {
		return is, err
	}
	is.IsDatabase = IsDatabase(pages)
	is.IsArchive = isArchive(pages)
	is.Database = sha256.Sum256(pages)
	if log == "" {
		return is, nil
	}
	head, err := Beginning(ctx, h, log, LogHead)
	is.LogWritten = isWritten(head)
	is.LogRestored = dataset.IsRestoredLog(head)
	is.Log = sha256.Sum256(head)
	return is, err
}

// IsDatabase reports whether these are the first pages of a database.
func IsDatabase(pages []byte) bool {
	return len(pages) == DatabaseHead && bytes.Equal(pages[magicAt:magicAt+len(magic)], magic)
}

// isWritten reports whether the beginning of a log is written: its file is full of zeros before.
func isWritten(log []byte) bool {
	return len(log) == LogHead && bytes.ContainsFunc(log[LogHead-logEnd:], func(c rune) bool { return c != 0 })
}

// errEnough ends the copying of a file of which no more is wanted.
var errEnough = errors.New("read limit reached")

// firstBytes takes the beginning of what is written to it.
type firstBytes struct {
	want int
	got  []byte
}

func (f *firstBytes) Write(p []byte) (int, error) {
	f.got = append(f.got, p[:min(len(p), f.want-len(f.got))]...)
	if len(f.got) == f.want {
		return 0, errEnough
	}
	return len(p), nil
}

// Beginning returns the first bytes of a file on a host, fewer if it is shorter, and nothing if
// there is no such file. An error says that the host cannot be asked.
func Beginning(ctx context.Context, h harness.Host, path string, maxBytes int) ([]byte, error) {
	f := &firstBytes{want: maxBytes}
	err := h.Download(ctx, path, f)
	if err == nil || len(f.got) == maxBytes {
		return f.got, nil
	}
	if errors.Is(err, harness.ErrHostOff) || errors.Is(err, harness.ErrHostGone) || errors.Is(err, harness.ErrAgentLost) {
		return nil, err
	}
	return nil, ctx.Err()
}
