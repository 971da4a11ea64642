package site_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

// smallDisk is a host whose disk has a capacity of 100 bytes.
type smallDisk struct {
	*sitetest.Host
	harness.Impairable
	used int64
	err  error
}

func (smallDisk) Impairments() []harness.Impairment {
	return []harness.Impairment{{Text: "a small disk", Disk: &harness.DiskFault{Capacity: 100}}}
}

func (d smallDisk) DiskSpace(context.Context) (harness.DiskUsage, error) {
	return harness.DiskUsage{Mount: harness.DiskMount, Capacity: 100, Used: d.used}, d.err
}

func TestASmallDiskIsHealedOnlyIfItWasSeenToHaveRoom(t *testing.T) {
	for _, c := range []struct {
		used int64
		err  error
		want harness.Verdict
	}{
		{90, nil, harness.Held},
		{91, nil, harness.Violated},
		{0, errors.New("the disk does not answer"), harness.Inconclusive},
	} {
		m1 := sitetest.New("m1")
		m1.Extended = &smallDisk{Host: m1, used: c.used, err: c.err}
		ev := &harness.Evidence{Hosts: []string{"m1"}, Site: sitetest.Build(t, 0, m1).HostEvidence(t.Context())}
		if got := (check.FaultsHealed{}).Judge(ev); got.Verdict != c.want {
			t.Errorf("%d bytes used, error %v: got %+v, want %s", c.used, c.err, got, c.want)
		}
	}
}

// movedEtcd is a host whose etcd uses other directories than at first.
type movedEtcd struct {
	*sitetest.Host
	data, log string
}

func (h movedEtcd) Etcd(context.Context) (harness.EtcdState, error) {
	return harness.EtcdState{PID: 9, DataDir: h.data, WALDir: h.log}, nil
}

func TestDataOutsideTheFaultableDiskIsAnAssumption(t *testing.T) {
	for _, c := range []struct {
		data, log string
		canFail   bool
		outside   string
	}{
		{"/var/lib/new", "/var/lib/new/member/wal", true, ""},
		{"/var/lib/etcd", "/wal/etcd", true, "/wal/etcd"},
		{"/srv/new", "/srv/new/member/wal", true, "/srv/new"},
		{"/srv/new", "/srv/new/member/wal", false, ""},
	} {
		m1 := sitetest.New("m1")
		m1.Extended = &movedEtcd{Host: m1, data: c.data, log: c.log}
		s := sitetest.Build(t, 0, m1)
		s.Cluster.Faultable.Disk = c.canFail
		s.HostEvidence(t.Context())

		var want []string
		if c.outside != "" {
			want = []string{"a power failure loses no writes in " + c.outside + ", which is outside the disk that can fail"}
		}
		if got := s.Recorder.Evidence().Assumptions; !slices.Equal(got, want) {
			t.Errorf("%+v: got %q, want %q", c, got, want)
		}
	}
}
