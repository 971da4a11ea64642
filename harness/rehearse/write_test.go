package rehearse

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
)

// at is a host that has only a name and the address of its etcd.
type at struct {
	harness.Host
	endpoint string
}

func (at) Name() string            { return "m1" }
func (h at) ClientAddress() string { return h.endpoint }

func TestMissingWriteAndSurvivingKeyAreFound(t *testing.T) {
	needs.Declare(t, needs.Hosts)
	cluster := localetcd.New(t.TempDir(), 1)
	defer func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	}()
	if err := cluster.Start(); err != nil {
		t.Fatal(err)
	}
	c, err := client.New(cluster.Endpoints(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	r := &rehearsal{members: []*member{{Host: at{endpoint: cluster.Members[0].Endpoint}}}}
	put, err := r.firstWrite(ctx)
	if err != nil {
		t.Fatal(err)
	}
	deleted, err := c.Delete(ctx, r.testKey())
	if err != nil {
		t.Fatal(err)
	}
	if err := r.expectKey(ctx, deleted.Header.Revision, testValue); err == nil || !strings.Contains(err.Error(), "missing on m1") {
		t.Errorf("a write that is gone: got %v, want an error that it is missing on m1", err)
	}
	if err := r.expectKey(ctx, put, ""); err == nil || !strings.Contains(err.Error(), "still there on m1") {
		t.Errorf("before it was deleted: got %v, want an error that it is still there on m1", err)
	}
	if err := r.expectKey(ctx, deleted.Header.Revision, ""); err != nil {
		t.Errorf("once it was deleted: got %v, want no error", err)
	}
	// An earlier attempt that is applied late changes nothing.
	if _, err := c.Put(ctx, r.testKey(), testValue); err != nil {
		t.Fatal(err)
	}
	if err := r.expectKey(ctx, deleted.Header.Revision, ""); err != nil {
		t.Errorf("once it was put again: got %v, want no error", err)
	}
	soon, end := context.WithTimeout(ctx, time.Second)
	defer end()
	if err := r.expectKey(soon, deleted.Header.Revision+100, ""); err == nil {
		t.Error("of a member that has not come so far")
	}
}
