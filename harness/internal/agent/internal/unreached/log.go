//go:build linux

package unreached

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
)

// attemptLog is the path of a file in the format of realhost.UnreachedLog.
type attemptLog string

// add logs a failed attempt if the file exists. isUsed selects the attempt's socket among those of the host. A container with its
// own network has none of them.
func (l attemptLog) add(target string, isUsed func(socket) bool) {
	file, err := os.OpenFile(string(l), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return
	}
	defer file.Close()

	var all []process
	for _, s := range child.Processes() {
		all = append(all, process{Stat: s})
	}
	service := ""
	sockets := socketsOf(all, "tcp", "udp", "icmp")
	if i := slices.IndexFunc(sockets, isUsed); i >= 0 {
		service = sockets[i].owner.service()
	}
	fmt.Fprintln(file, target, service)
}

// service returns the systemd service whose control group has the process, or "".
func (p process) service() string {
	groups, _ := os.ReadFile(p.file("cgroup")) // the process may have exited
	for line := range strings.Lines(string(groups)) {
		if name := strings.TrimSpace(line[strings.LastIndexByte(line, '/')+1:]); strings.HasSuffix(name, ".service") {
			return name
		}
	}
	return ""
}
