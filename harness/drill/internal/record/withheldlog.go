package record

import (
	"io"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
)

// withheldLog keeps a user's data out of the stored log of an etcd, which quotes the keys and values of slow requests.
type withheldLog struct {
	filter *withhold.Filter
	stored io.Writer // gets the filtered lines

	// complete is a file in the private directory, for a recovery that reads the log.
	complete     *os.File
	completeSize int64
}

// Write takes whole lines.
func (l *withheldLog) Write(p []byte) (int, error) {
	// A recovery may fill the private directory's disk. It then reads an incomplete log, as on a real host, and the drill goes on.
	written, _ := l.complete.Write(p)
	l.completeSize += int64(written)

	_, err := io.WriteString(l.stored, l.filter.EtcdLog(string(p)))
	return len(p), err
}
