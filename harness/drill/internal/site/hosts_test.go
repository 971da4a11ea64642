package site_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

// A deadline that passes while a new host is slow to come is not the recovery's failure.
func TestSlowNewHostIsNotTheRecoverysFailure(t *testing.T) {
	for _, c := range []struct {
		before time.Duration // of the deadline's minute, when the host is ordered
		broke  bool
	}{{0, true}, {55 * time.Second, false}} {
		synctest.Test(t, func(t *testing.T) {
			host := sitetest.New("m4")
			host.Takes = time.Hour
			s := sitetest.Build(t, 0, sitetest.New("m1"), host)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			time.Sleep(c.before) // by synctest's clock
			if err := s.Provision(ctx, "m4"); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("the host is ordered: %v", err)
			}
			if (s.Ended != nil) != c.broke {
				t.Errorf("ordered after %v: the drill ends because %v", c.before, s.Ended)
			}
		})
	}
}

func TestNewHostsStartConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m2, m3 := sitetest.New("m2"), sitetest.New("m3")
		m2.Takes, m3.Takes = time.Second, 2*time.Second // by synctest's clock
		s := sitetest.Build(t, 0, sitetest.New("m1"), m2, m3)
		out, err := harness.NewHosts{Names: []string{"m2", "m3"}}.Do(t.Context(), s.Site, nil, "")
		if err != nil || out.Duration != m3.Takes || len(s.Hosts.Present()) != 3 {
			t.Errorf("after %v there are %d hosts: %v", out.Duration, len(s.Hosts.Present()), err)
		}
		if _, err := (harness.NewHosts{Names: []string{"m2"}}).Do(t.Context(), s.Site, nil, ""); !errors.Is(err, site.ErrMistake) {
			t.Errorf("a host that exists is ordered: %v", err)
		}
	})
}

func TestDataDirFollowsTheFlags(t *testing.T) {
	later := sitetest.New("m2")
	later.Takes = time.Nanosecond
	s := sitetest.Build(t, 0, sitetest.New("m1"), later)
	s.Cluster.Args = []string{"data-dir=/data", "wal-dir=/fast/wal"}
	if err := s.Provision(t.Context(), "m2"); err != nil {
		t.Fatal(err)
	}
	if got, want := s.Hosts.DataDir("m2"), (disks.DataDir{Dir: "/data", DB: "/data/member/snap/db", WAL: "/fast/wal"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// listener is a provider that notes the last host to which it listens.
type listener struct {
	site.Provider
	host string
}

func (l *listener) Listen(_ context.Context, h harness.Host) { l.host = h.Name() }

func TestTheReportsOfANewHostAreRecorded(t *testing.T) {
	later := sitetest.New("m2")
	later.Takes = time.Nanosecond
	s := sitetest.Build(t, 0, sitetest.New("m1"), later)
	provider := &listener{Provider: s.Provider}
	s.Hosts.SetProvider(provider)
	if err := s.Provision(t.Context(), "m2"); err != nil || provider.host != "m2" {
		t.Errorf("got the host %q and %v, want m2", provider.host, err)
	}
}
