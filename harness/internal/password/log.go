package password

import (
	"bytes"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// etcdEntry matches the start of an entry in etcd's log: as JSON, in zap's console format, and in the two formats of etcd 3.4.
	etcdEntry = lazyregexp.New(`^(?:\{"level":"\w+","ts":|[\dT:.+Z-]{20,}\t(?:debug|info|warn|error|panic|fatal)\t\S+\s|` +
		`[\d-]{10} [\d:.]{15} [A-Z] \| |raft\d{4}/\d\d/)`)
	// stackLine matches a line of Go's stack dump.
	stackLine = lazyregexp.New(`^(?:panic: |fatal error: |\[signal SIG|goroutine \d+ |created by \S+\.|\t\S+\.(?:go|s):\d|[\w./%-]+\.\S+\([^=]*\)\s*$)`)
)

// maxLogLine is the length in bytes above which an incomplete line is masked without waiting for its end.
const maxLogLine = 1 << 20

// Log masks the log of etcd, which also has the output of its start script. It is not safe for concurrent use.
type Log struct {
	Masker *Masker

	partial []byte // the beginning of a line
	echo    echoFilter
}

// Add returns the lines that the next bytes of the log complete, without passwords.
func (l *Log) Add(p []byte) string {
	l.partial = append(l.partial, p...)
	end := len(l.partial) - len(p) + bytes.LastIndexByte(p, '\n') + 1
	switch {
	case len(l.partial) > maxLogLine:
		end = len(l.partial)
	case bytes.IndexByte(p, '\n') < 0:
		return ""
	}
	lines := string(l.partial[:end])
	l.partial = append(l.partial[:0], l.partial[end:]...)
	return l.mask(lines)
}

// End returns the incomplete line, and declares that no value continues after it.
func (l *Log) End() string {
	rest := l.mask(string(l.partial))
	*l = Log{Masker: l.Masker}
	return rest
}

func (l *Log) mask(lines string) string {
	var masked strings.Builder
	for line := range strings.Lines(lines) {
		switch {
		case etcdEntry.MatchString(line): // the script has started etcd
			l.echo = echoFilter{}
		case !stackLine.MatchString(line):
			l.echo.isOutput = true
			line = l.Masker.textAfter(&l.echo, line)
		}
		masked.WriteString(line)
	}
	return l.Masker.Known(masked.String())
}
