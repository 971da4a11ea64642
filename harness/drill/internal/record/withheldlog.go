package record

import (
	"bytes"
	"errors"
	"io"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
)

// maxLogLine is the length in bytes above which an incomplete line of etcd's log is filtered and stored without waiting for its
// end.
const maxLogLine = 1 << 20

// withheldLog keeps a user's data out of the stored log of an etcd, which quotes the keys and values of slow requests.
type withheldLog struct {
	filter *withhold.Filter
	stored io.Writer // gets the filtered lines

	// complete is a file in the private directory, for a recovery that reads the log.
	complete     *os.File
	completeSize int64

	partial []byte // the beginning of a line
}

func (l *withheldLog) Write(p []byte) (int, error) {
	// A recovery may fill the private directory's disk. It then reads an incomplete log, as on a real host, and the drill goes on.
	written, _ := l.complete.Write(p)
	l.completeSize += int64(written)

	l.partial = append(l.partial, p...)
	end := bytes.LastIndexByte(l.partial, '\n') + 1
	if len(l.partial) > maxLogLine {
		end = len(l.partial)
	}
	return len(p), l.store(end)
}

// store filters and stores the first n bytes of partial.
func (l *withheldLog) store(n int) error {
	if n == 0 {
		return nil
	}
	lines := l.filter.EtcdLog(string(l.partial[:n]))
	l.partial = append(l.partial[:0], l.partial[n:]...)

	_, err := io.WriteString(l.stored, lines)
	return err
}

func (l *withheldLog) close() error { return errors.Join(l.store(len(l.partial)), l.complete.Close()) }
