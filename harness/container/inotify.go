//go:build linux

package container

import (
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// A node's inotify instances count against the limit of this machine's root, because that has created its user namespace
// (inc_ucount in the kernel's kernel/ucount.c). A machine with three nodes was seen to have 68.
const (
	inotifyPerNode    = 24
	inotifyForMachine = 48
)

// nodesRunning counts the real nodes of this process.
var nodesRunning atomic.Int64

// reserveInotify fails if so many more nodes would leave this machine's services without inotify.
func reserveInotify(root fs.FS, nodes int) (release func(), err error) {
	all := int(nodesRunning.Add(int64(nodes)))
	release = sync.OnceFunc(func() { nodesRunning.Add(-int64(nodes)) })
	text, _ := fs.ReadFile(root, "proc/sys/fs/inotify/max_user_instances")
	limit, unknown := strconv.Atoi(strings.TrimSpace(string(text)))
	if needed := all*inotifyPerNode + inotifyForMachine; nodes > 0 && unknown == nil && needed > limit {
		release()
		return nil, hint.Add(fmt.Errorf("running %s requires %d inotify instances, but this machine allows %d", words.Count(all, "Kubernetes node"), needed, limit),
			"run fewer drills at a time, or raise the limit: sudo sysctl fs.inotify.max_user_instances=%d", 2*needed)
	}
	return release, nil
}
