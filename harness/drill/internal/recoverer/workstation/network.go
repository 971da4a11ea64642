package workstation

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// networkMeter counts the bytes that all machines receive while a runbook runs. It reads the kernel's counters, so it covers
// every program and adds no work to a transfer.
type networkMeter struct {
	mu     sync.Mutex
	before map[string]int64 // by host; a host that boots later starts at 0
	failed bool
}

// start reads a machine's counters before the runbook begins.
func (m *networkMeter) start(ctx context.Context, host string, h realhost.Host) {
	bytes, err := readReceived(ctx, host, h)

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.before == nil {
		m.before = map[string]int64{}
	}
	m.before[host] = bytes
	m.failed = m.failed || err != nil
}

// total returns the bytes since start, or 0 if a counter could not be read or was reset.
func (m *networkMeter) total(ctx context.Context, w *Workstation) (total int64) {
	err := w.everywhere(ctx, func(host string, h realhost.Host) error {
		bytes, err := readReceived(ctx, host, h)
		if err != nil {
			return err
		}

		m.mu.Lock()
		defer m.mu.Unlock()
		m.failed = m.failed || bytes < m.before[host]
		total += bytes - m.before[host]
		return nil
	})
	if err != nil || m.failed {
		return 0
	}
	return total
}

func readReceived(ctx context.Context, host string, h realhost.Host) (int64, error) {
	table, err := output(ctx, h, "cat", "/proc/net/dev")
	if err != nil {
		return 0, err
	}
	return receivedBytes(table, host == "")
}

// receivedBytes parses /proc/net/dev; see proc_pid_net(5). The workstation's loopback interface counts, because the drill's
// S3 server runs on the workstation.
func receivedBytes(table string, isWorkstation bool) (total int64, err error) {
	for line := range strings.Lines(table) {
		name, counters, _ := strings.Cut(strings.TrimSpace(line), ":")
		counts := name == "eth0" || (name == "lo" && isWorkstation)
		if !counts {
			continue
		}
		first, _, _ := strings.Cut(strings.TrimSpace(counters), " ")
		bytes, err := strconv.ParseInt(first, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("read the counter of %s: %w", name, err)
		}
		total += bytes
	}
	return total, nil
}
