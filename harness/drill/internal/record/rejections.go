package record

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// rejectionEntry matches what etcd logs if it does not carry out a request for a change of members, a downgrade, a defragmentation
// or a login (server.go, v3_server.go, api/etcdhttp/peer.go and api/v3rpc/maintenance.go in etcdserver). Its other warnings
// mostly follow from the disaster, or from the drill's own traffic.
var rejectionEntry = lazyregexp.New(`"msg":"(reject(ing)? |failed to (promote|defragment)|Validation on configuration change failed|invalid authentication)`)

// lastRejection is the last entry of a log that matches rejectionEntry.
type lastRejection struct {
	entry    string
	received time.Time
}

func (l *lastRejection) read(line []byte) {
	if entry := string(line); rejectionEntry.MatchString(entry) {
		*l = lastRejection{entry, time.Now()}
	}
}

// rejections returns the last rejection of each member, the oldest first.
func (r *Recorder) rejections() (all []harness.Rejection) {
	for _, l := range r.allLogs() {
		l.mu.Lock()
		last := l.rejection
		l.mu.Unlock()
		if last.entry != "" {
			message := words.ErrorIn(r.Passwords.Command(last.entry))
			all = append(all, harness.Rejection{Host: l.host, At: last.received.Sub(r.timeline.start), Message: message})
		}
	}
	slices.SortFunc(all, func(a, b harness.Rejection) int { return cmp.Compare(a.At, b.At) })
	return all
}
