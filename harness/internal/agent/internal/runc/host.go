//go:build linux

package runc

import (
	"errors"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	specs "github.com/opencontainers/runtime-spec/specs-go"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shim"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// ShimSocket is a link to shim.Socket if the agent takes reports from containers.
const ShimSocket = realhost.RunDir + "/containers.sock"

// connectShim lets the etcd of a container report its start.
func (b *bundle) connectShim() {
	if _, err := os.Stat(ShimSocket); err == nil {
		b.bind(ShimSocket, shim.Socket, "rw")
	}
}

var resources = map[string]int{
	"RLIMIT_CORE": unix.RLIMIT_CORE, "RLIMIT_MEMLOCK": unix.RLIMIT_MEMLOCK, "RLIMIT_NOFILE": unix.RLIMIT_NOFILE,
	"RLIMIT_NPROC": unix.RLIMIT_NPROC, "RLIMIT_STACK": unix.RLIMIT_STACK,
}

// capLimits keeps the container within the host's own limits, because root of a user namespace cannot raise them.
func (b *bundle) capLimits() {
	for i, limit := range b.Process.Rlimits {
		var own unix.Rlimit
		if resource, known := resources[limit.Type]; known && unix.Getrlimit(resource, &own) == nil {
			b.Process.Rlimits[i].Soft = min(limit.Soft, own.Max)
			b.Process.Rlimits[i].Hard = min(limit.Hard, own.Max)
		}
	}
	text, _ := os.ReadFile("/proc/self/oom_score_adj")
	if own, _ := strconv.Atoi(strings.TrimSpace(string(text))); b.Process.OOMScoreAdj != nil && *b.Process.OOMScoreAdj < own {
		b.Process.OOMScoreAdj = nil
	}
}

const hostsFile = "/etc/hosts"

// addHostNames lets the container find the drill's machines by name, as a name server would.
func (b *bundle) addHostNames() error {
	at := slices.IndexFunc(b.Mounts, func(m specs.Mount) bool { return m.Destination == hostsFile })
	if at < 0 {
		return nil
	}
	own, _ := os.ReadFile(b.Mounts[at].Source)                    // runc reports a missing source
	ofHost, _ := os.ReadFile(hostsFile)                           // without the file there is nothing to add
	containerNames, _ := os.ReadFile(realhost.ContainerNamesPath) // most hosts have none
	isContainerName := func(name string) bool { return slices.Contains(strings.Fields(string(containerNames)), name) }
	var missing strings.Builder
	for line := range strings.Lines(string(ofHost)) {
		line = strings.Join(slices.DeleteFunc(strings.Fields(line), isContainerName), " ") + "\n"
		first, _, _ := strings.Cut(line, " ")
		if address, err := netip.ParseAddr(first); err == nil && !address.IsLoopback() && !strings.Contains(string(own), line) {
			missing.WriteString(line)
		}
	}
	if missing.String() == "" {
		return nil
	}
	return appendTo(b.Mounts[at].Source, missing.String())
}

func appendTo(name, text string) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}
