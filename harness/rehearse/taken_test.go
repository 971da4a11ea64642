package rehearse

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
)

// taken is a snapshot of an etcd in which do was done, as etcdctl saves it.
func taken(t *testing.T, do func(ctx context.Context, c *clientv3.Client) error, login []string, args ...string) string {
	t.Helper()
	needs.Declare(t, needs.Hosts)
	cluster := localetcd.New(t.TempDir(), 1, args...)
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
	awaitPut(ctx, t, c, "first")
	if err := do(ctx, c); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "taken.db")
	save, err := localetcd.Tool("etcdctl", append([]string{"--endpoints=" + cluster.Members[0].Endpoint, "snapshot", "save", path}, login...)...)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := save.CombinedOutput(); err != nil {
		t.Fatalf("save a snapshot: %v\n%s", err, out)
	}
	return path
}

func withAuth(ctx context.Context, c *clientv3.Client) error {
	_, e1 := c.UserAdd(ctx, "root", "secret")
	_, e2 := c.UserGrantRole(ctx, "root", "root")
	_, e3 := c.UserAdd(ctx, "app", "app-secret")
	_, e4 := c.AuthEnable(ctx)
	return errors.Join(e1, e2, e3, e4)
}

// Authentication does not defeat a rehearsal: it acts as root without a password, and so does the user's program. A
// user with fewer rights, or a wrong password, leaves the rest inconclusive.
func TestASnapshotWithAuthentication(t *testing.T) {
	path, dir := taken(t, withAuth, []string{"--user=root:secret"}), t.TempDir()
	rt := onProcess(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "verify.sh")
	if err := errors.Join(os.Symlink(self, filepath.Join(dir, "etcdctl")), os.WriteFile(program, []byte("#!/bin/sh\nexec "+dir+"/etcdctl user list\n"), 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("ETCDCTL_CACERT", "/etc/kubernetes/pki/etcd/ca.crt") // of the user's own cluster
	for as, members := range map[Login]int{{}: 1, {Name: "root"}: 1, {Name: "root", Password: "secret"}: 3} {
		r := rehearsed(t, rt, Options{Snapshot: path, Members: members, MinKeys: 1, As: as, Verify: program})
		expect(t, r, held, map[string]harness.Verdict{"verified-by-program": held, "restart-keeps-members": held})
		if told := strings.Contains(strings.Join(r.Notes, "\n"), "connects as user root with a client certificate"); !r.Snapshot.Auth || told != (as.Password == "") {
			t.Errorf("got %+v, %q, want authentication, and a note about the certificate unless a password is given", r.Snapshot, r.Notes)
		}
	}
	for _, as := range []Login{{Name: "root", Password: "wrong"}, {Name: "app", Password: "app-secret"}, {Name: "app"}} {
		r := rehearsed(t, rt, Options{Snapshot: path, As: as})
		expect(t, r, inconclusive, map[string]harness.Verdict{
			"snapshot-whole": held, "restored-everywhere": held, "hashes-equal": inconclusive, "takes-writes": inconclusive, "survives-member-loss": inconclusive,
			"restart-keeps-members": inconclusive,
		})
		if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, "without --user") {
			t.Errorf("no hint: %s", notes)
		}
		for _, f := range r.Findings {
			if as.Password != "" && strings.Contains(f.Detail, as.Password) {
				t.Errorf("the password is in %s: %s", f.Check, f.Detail)
			}
		}
	}
}

// An alarm comes back with the backup, and such a cluster takes no writes.
func TestASnapshotWithAnAlarm(t *testing.T) {
	path := taken(t, func(ctx context.Context, c *clientv3.Client) error {
		for i := range 1000 {
			if _, err := c.Put(ctx, fmt.Sprintf("filler/%03d", i), strings.Repeat("x", 64<<10)); errors.Is(err, rpctypes.ErrNoSpace) {
				return nil
			} else if err != nil {
				return err
			}
		}
		return errors.New("the quota was never used up")
	}, nil, "--quota-backend-bytes=8388608")
	r := rehearsed(t, onProcess(t), Options{Snapshot: path})
	expect(t, r, violated, map[string]harness.Verdict{"no-alarm": violated, "takes-writes": violated, "restart-keeps-members": inconclusive, "survives-member-loss": inconclusive, "hashes-equal": held, "members-agree": held})
	if !slices.Equal(r.Snapshot.Alarms, []string{"NOSPACE"}) {
		t.Errorf("got %q, want the alarm NOSPACE", r.Snapshot.Alarms)
	}
}

// Leases, compacted history and deletions: what counts is what there is at the
// snapshot's revision, whatever expires meanwhile.
func TestSnapshotWithLeasesAndCompactionHolds(t *testing.T) {
	var last int64
	path := taken(t, func(ctx context.Context, c *clientv3.Client) error {
		lease, err := c.Grant(ctx, 5)
		if err != nil {
			return err
		}
		// It lasts until the snapshot is saved and c is closed, however long that takes.
		renewed, err := c.KeepAlive(ctx, lease.ID)
		if err != nil {
			return err
		}
		go func() {
			for range renewed {
			}
		}()
		for i := range 20 {
			if _, err := c.Put(ctx, fmt.Sprintf("/app/%d", i%10), fmt.Sprint(i), clientv3.WithLease(lease.ID)); err != nil {
				return err
			}
		}
		gone, err := c.Delete(ctx, "/app/9")
		if err != nil {
			return err
		}
		last = gone.Header.Revision
		_, err = c.Compact(ctx, last)
		return err
	}, nil)
	r := rehearsed(t, onProcess(t), Options{Snapshot: path, Members: 1, MinKeys: 10, Revision: last})
	expect(t, r, held, nil)
	if r.Snapshot.Revision != last || r.Snapshot.Compacted != last || r.Snapshot.Leases != 1 || *r.Keys != 10 || !slices.Equal(r.Snapshot.TakenOf, []string{"m1"}) {
		t.Errorf("got %+v, %d keys, want a snapshot of m1 that is compacted at its revision %d, with 1 lease and 10 keys", r.Snapshot, *r.Keys, last)
	}
}

// What is wrong with a flag is not the backup's fault.
func TestUnknownEtcdFlagIsAnError(t *testing.T) {
	_, err := Run(t.Context(), onProcess(t), Options{Snapshot: aFile(t, 10), Members: 1, EtcdArgs: []string{"--no-such-flag=1"}})
	if err == nil || !strings.Contains(err.Error(), "does not start") || !strings.Contains(err.Error(), "\nhint: ") {
		t.Errorf("got %v, want an error that etcd does not start, with a hint", err)
	}
	r := rehearsed(t, onProcess(t), Options{Snapshot: aFile(t, 10), Members: 1, EtcdArgs: []string{"--snapshot-count=5000"}})
	expect(t, r, held, nil)
}
