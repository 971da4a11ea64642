//go:build linux

package container

import (
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// These are estimates of the inotify instances in use. A node's instances count against the limit of this machine's root user,
// who created the node's user namespace (inc_ucount in the kernel's kernel/ucount.c). 68 were measured on a machine with three
// nodes.
const (
	inotifyPerNode    = 24
	inotifyForMachine = 48
)

// nodesRunning counts the Kubernetes nodes that this process is running.
var nodesRunning atomic.Int64

// reserveInotify accounts for additional nodes. It fails if they would leave too few inotify instances for this machine's own
// services.
func reserveInotify(root fs.FS, nodes int) (release func(), err error) {
	all := int(nodesRunning.Add(int64(nodes)))
	release = sync.OnceFunc(func() { nodesRunning.Add(-int64(nodes)) })
	text, _ := fs.ReadFile(root, "proc/sys/fs/inotify/max_user_instances")
	limit, unknown := strconv.Atoi(strings.TrimSpace(string(text)))
	if needed := all*inotifyPerNode + inotifyForMachine; nodes > 0 && unknown == nil && needed > limit {
		release()
		return nil, hint.Add(fmt.Errorf("running %s requires %d inotify instances, but this machine allows %d",
			words.Count(all, "Kubernetes node"), needed, limit),
			"run fewer drills at a time, or raise the limit: sudo sysctl fs.inotify.max_user_instances=%d", 2*needed)
	}
	return release, nil
}
