package snapshot

import (
	"context"
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const starterTime = "20060102T150405Z"

var (
	// starterHistory captures the folder, the cluster ID, the host and the time of the first backup in the name of a history file.
	starterHistory = lazyregexp.New(`^(.*/)?\.etcd-([0-9a-f]{16})-[0-9a-f]{12}-([^/]+)\.(\d{8}T\d{6}Z)\.history$`)
	// lastInHistory captures the time of the last backup in the file's content.
	lastInHistory = lazyregexp.New(`^\d+\netcd-(\d{8}T\d{6}Z)-`)
)

// history is the file that the starter job of one machine rewrites after each backup: see recovery/starter/backup/prune.bash.
// Unlike the first archive, it is never pruned.
type history struct {
	candidate
	cluster, host string // the cluster has the form of backup.cluster
	first, last   time.Time
}

func historiesAmong(all []candidate) (histories []history) {
	for _, c := range all {
		found := starterHistory.FindStringSubmatch(c.name)
		if found == nil {
			continue
		}
		if first, err := time.Parse(starterTime, found[4]); err == nil {
			histories = append(histories, history{candidate: c, cluster: found[1] + found[2], host: found[3], first: first, last: c.modified})
		}
	}
	return histories
}

// readLastRun replaces the modification time, which copying changes, by the time in the file. An unreadable file keeps the former.
func (h *history) readLastRun(ctx context.Context) {
	file, err := h.open(ctx)
	if err != nil {
		return
	}
	defer file.Close()

	beginning, _ := io.ReadAll(io.LimitReader(file, 64)) // after an error, the pattern does not match
	if found := lastInHistory.FindStringSubmatch(string(beginning)); found != nil {
		if last, err := time.Parse(starterTime, found[1]); err == nil {
			h.last = last
		}
	}
}
