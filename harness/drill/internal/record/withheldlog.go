package record

import (
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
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

// learnFromEntry learns what etcd's tools and the results may repeat: the IDs of members and clusters, and etcd's last words.
func learnFromEntry(f *withhold.Filter, line string) {
	for _, start := range []string{`{"level":"fatal"`, `{"level":"panic"`} {
		if strings.HasPrefix(line, start) {
			f.LearnFact(line)
		}
	}
	for _, rest := range strings.Split(line, `-id":"`)[1:] {
		hex, _, _ := strings.Cut(rest, `"`)
		if id, err := strconv.ParseUint(hex, 16, 64); err == nil {
			f.LearnFact(hex + " " + strconv.FormatUint(id, 10))
		}
	}
}
