package drill

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/plain"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

func TestSparseFileKeepsItsContent(t *testing.T) {
	var want []byte
	for i, n := range []int{1, hole - 1, hole, 3, 10 * hole, 5, 2*hole + 7, 0, hole} {
		part := make([]byte, n)
		if i%2 == 0 {
			part = bytes.Repeat([]byte{byte(i + 1)}, n)
		}
		want = append(want, part...)
	}
	want = append(want, make([]byte, 3*hole+1)...) // ends in a hole
	for _, chunk := range []int{1, 100, hole, 3*hole + 1, len(want)} {
		path := filepath.Join(t.TempDir(), "file")
		f, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		s := &sparse{file: f}
		for rest := want; len(rest) > 0; {
			n, err := s.Write(rest[:min(chunk, len(rest))])
			if err != nil {
				t.Fatal(err)
			}
			rest = rest[n:]
		}
		if err := errors.Join(s.finish(), f.Close()); err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(path)
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("in chunks of %d: got %d bytes, want the %d that were written (error: %v)", chunk, len(got), len(want), err)
		}
	}
}

// The deadline of the steady state is one that the traffic asked for can meet.
func TestSteadyDeadline(t *testing.T) {
	for _, c := range []struct {
		traffic harness.Traffic
		every   time.Duration
		born    *harness.Dataset
		least   time.Duration
	}{
		{harness.KubernetesTraffic, 0, nil, 31 * time.Second},
		{harness.Traffic{Writers: 6, Rate: 1}, 0, nil, 120 * time.Second},
		{harness.Traffic{Writers: 100, Rate: 10}, 0, nil, 200 * time.Second},
		{harness.KubernetesTraffic, time.Minute, nil, 3 * time.Minute},
		{harness.KubernetesTraffic, time.Second, &harness.Dataset{Bytes: 1 << 30}, 3 * time.Minute},
	} {
		recorder := &record.Recorder{}
		recorder.SetPreloaded(c.born)
		d := &drill{plan: plan{traffic: c.traffic}, recorder: recorder, site: site.New(recorder, site.Cluster{}, harness.BackupJob{Every: c.every}, plain.New)}
		if got := d.steadyDeadline(); got < c.least {
			t.Errorf("%+v with backups every %v: got %v, want at least %v", c.traffic, c.every, got, c.least)
		}
	}
}
