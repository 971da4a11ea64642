package disks

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// LogHead and DatabaseHead are the numbers of leading bytes that serve as a file's fingerprint. The first two pages of a
// database change with every commit. The start of the oldest write-ahead log file never changes, and is unique to that log's
// history.
const (
	LogHead      = 4 << 10
	DatabaseHead = 8 << 10

	logEnd  = 256 // if any of the last logEnd bytes of LogHead is nonzero, the head counts as written
	magicAt = 16  // offset of the magic number in bbolt's first page
)

var magic = []byte{0xed, 0xda, 0x0c, 0xed}

// Heads describes the first bytes of a database file and of its write-ahead log.
type Heads struct {
	IsDatabase, LogWritten bool // the file has bbolt's magic number; the log's first LogHead bytes are written
	IsArchive              bool // the file is an archive instead of a database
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

// isWritten reports whether etcd has written the first LogHead bytes of a log file, which is preallocated with zeros.
func isWritten(log []byte) bool {
	return len(log) == LogHead && bytes.ContainsFunc(log[LogHead-logEnd:], func(c rune) bool { return c != 0 })
}

// errEnough aborts a download once enough bytes have arrived.
var errEnough = errors.New("read limit reached")

// firstBytes is an io.Writer that keeps the first want bytes, and then fails with errEnough.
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

// Beginning returns up to maxBytes from the start of a file on a host, or nil if the file does not exist. An error means that
// the host is unreachable or ctx has ended.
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
