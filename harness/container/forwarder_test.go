//go:build linux

package container

import (
	"context"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// refusingHost counts the connections that it refuses.
type refusingHost struct {
	etcdRuns bool
	dials    int
}

func (h *refusingHost) EtcdRuns() bool { return h.etcdRuns }

func (h *refusingHost) Dial(context.Context, string) (net.Conn, error) {
	h.dials++
	return nil, syscall.ECONNREFUSED
}

func TestAHostWithoutEtcdIsDialledLessOften(t *testing.T) {
	for etcdRuns, want := range map[bool]int{true: 50, false: 10} {
		synctest.Test(t, func(t *testing.T) {
			host := &refusingHost{etcdRuns: etcdRuns}
			var f forwarder
			f.connect(host)
			for began := time.Now(); time.Since(began) < time.Second; {
				f.dial(t.Context(), "m1:2379")
			}
			if host.dials != want {
				t.Errorf("etcd runs: %v; got %d dials in a simulated second, want %d", etcdRuns, host.dials, want)
			}
		})
	}
}
