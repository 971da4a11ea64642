package rehearse

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// good is a small whole snapshot.
func good(t testing.TB) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	if _, err := dataset.Write(t.Context(), path, dataset.Spec{Keys: 300, ValueSize: 1000}); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// served is an S3 server with an empty bucket "backups", and how to ask it.
func served(t *testing.T) (*s3server.Server, Options) {
	t.Helper()
	server, endpoint, err := s3server.Start(t.TempDir(), "backups")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	return server, Options{
		Snapshot: "s3://backups/etcd", S3Endpoint: endpoint, Members: 1,
		Credentials: Credentials(server.Credentials()),
	}
}

func put(t *testing.T, o Options, prefix, name string, content []byte) {
	t.Helper()
	s, err := store.Open(t.Context(), "s3://backups/"+prefix, o.s3())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, err := s.Put(t.Context(), name, int64(len(content)), bytes.NewReader(content)); err != nil {
		t.Fatal(err)
	}
}

// The newest object below a prefix is taken, or the very one that is named.
func TestObjects(t *testing.T) {
	rt := onProcess(t)
	_, o := served(t)
	put(t, o, "etcd", "old.db", good(t))
	awaitNextSecond(t) // S3 knows whole seconds
	put(t, o, "etcd", "nightly/new.db", good(t))
	put(t, o, "etcd-of-another-cluster", "newer.db", []byte("not this one"))
	awaitNextSecond(t)
	drills := store.DrillPrefix + "1a2b3c4d/backup-001.db"
	put(t, o, "etcd", drills, good(t))
	put(t, o, "etcd", "nightly/"+drills, good(t))
	r := rehearsed(t, rt, o)
	expect(t, r, held, nil)
	if r.Source.Object != "nightly/new.db" || r.Source.Location != "s3://backups/etcd" || r.Source.Age == nil {
		t.Errorf("got %+v, want nightly/new.db in s3://backups/etcd, with its age", r.Source)
	}
	for location, want := range map[string]string{
		"s3://backups/etcd/nightly/new.db": "", "s3://backups/etcd/old.db": "",
		"s3://backups/etcd/" + path.Dir(drills): path.Base(drills), // a drill's, if it is asked for by name
	} {
		s, err := snapshot.Locate(t.Context(), location, snapshot.Query{S3: o.s3()})
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); s.Object != want || err != nil {
			t.Errorf("%s is %q, %v, want %q", location, s.Object, err, want)
		}
	}
}

func awaitNextSecond(t *testing.T) {
	t.Helper()
	now := time.Now()
	select {
	case <-time.After(now.Truncate(time.Second).Add(time.Second + 50*time.Millisecond).Sub(now)):
	case <-t.Context().Done():
	}
}

// A store that cannot be asked, or breaks off, tells nothing about the backup.
func TestAStoreThatCannotBeReached(t *testing.T) {
	rt := onProcess(t)
	server, o := served(t)
	put(t, o, "etcd", "new.db", good(t))
	for what, c := range map[string]struct {
		on    s3server.Requests
		fault s3server.Fault
	}{
		"busy when it is listed":  {s3server.Requests{}, s3server.Busy{}},
		"busy when it is fetched": {s3server.Requests{Key: "etcd/new.db"}, s3server.Busy{}},
		"cut":                     {s3server.Requests{Key: "etcd/new.db"}, s3server.Cut{After: 100_000}},
		"cut at once":             {s3server.Requests{Key: "etcd/new.db"}, s3server.Cut{}},
	} {
		server.Inject(c.on, 0, c.fault)
		_, err := Run(t.Context(), rt, o)
		if !errors.Is(err, store.ErrUnavailable) || !strings.Contains(err.Error(), "\nhint: ") {
			t.Errorf("%s: got %v, want ErrUnavailable with a hint", what, err)
		}
		if server.Mend() == 0 {
			t.Errorf("%s: no request was struck", what)
		}
	}
	gone := o
	gone.S3Endpoint = "http://127.0.0.1:1"
	if _, err := Run(t.Context(), rt, gone); !errors.Is(err, store.ErrUnavailable) {
		t.Errorf("nobody listens: got %v, want ErrUnavailable", err)
	}
	gone = o
	gone.Snapshot = "s3://no-such-bucket/etcd"
	if _, err := Run(t.Context(), rt, gone); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("no bucket: got %v, want ErrNotFound", err)
	}
}

// Where a backup should be and none is, that is found, and not merely not reached: a
// backup job that died must not look like a network that is down.
func TestThereIsNoBackup(t *testing.T) {
	rt := onProcess(t)
	_, o := served(t)
	put(t, o, "etcd", store.DrillPrefix+"1a2b3c4d/backup-001.db", []byte("a drill's"))
	put(t, o, "etcd-of-another-cluster", "newer.db", good(t))
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "backup.db.part"), []byte("not complete"), 0o600); err != nil {
		t.Fatal(err)
	}
	for location, want := range map[string]string{
		"s3://backups/etcd":       "no backup under s3://backups/etcd/",
		"s3://backups/elsewhere*": "no backup under s3://backups/elsewhere",
		dir:                       "no backup in " + dir,
	} {
		o := o
		if o.Snapshot = location; location == dir {
			o.S3Endpoint = ""
		}
		o.MaxAge, o.RTO, o.MinKeys = time.Hour, time.Hour, 1
		r := rehearsed(t, rt, o)
		expect(t, r, violated, map[string]harness.Verdict{
			"snapshot-whole": violated, "format-known": inconclusive, "restored-everywhere": inconclusive, "members-serve": inconclusive, "members-agree": inconclusive,
			"hashes-equal": inconclusive, "no-alarm": inconclusive, "takes-writes": inconclusive, "young-enough": inconclusive, "within-rto": inconclusive, "enough-keys": inconclusive,
		})
		if f := verdicts(r)["snapshot-whole"]; !strings.HasPrefix(f.Detail, want) || strings.Contains(f.Detail, "hint") {
			t.Errorf("%s: %q, want %q", location, f.Detail, want)
		}
		if f := verdicts(r)["takes-writes"]; f.Detail != "not tested: there is no snapshot" {
			t.Errorf("%s: got %q, want it not tried because there is no snapshot", location, f.Detail)
		}
		if len(r.Notes) == 0 || !strings.HasPrefix(r.Notes[0], "hint: check that the backup job is running") || len(r.Hosts) > 0 {
			t.Errorf("%s: got %q, %+v, want a hint about the backup job, and no hosts", location, r.Notes, r.Hosts)
		}
	}
}

// What the store itself knows to be damaged is no good.
func TestADamagedObject(t *testing.T) {
	rt := onProcess(t)
	server, o := served(t)
	put(t, o, "etcd", "new.db", good(t))
	for _, how := range []s3server.Damage{s3server.BitFlipped{Byte: 50_000}, s3server.Truncated{To: 40_960}, s3server.Truncated{}} {
		if err := server.Damage("backups", "etcd/new.db", how); err != nil {
			t.Fatal(err)
		}
		expect(t, rehearsed(t, rt, o), violated, map[string]harness.Verdict{"snapshot-whole": violated})
	}
}

func TestInvalidOptionsAreRefused(t *testing.T) {
	for what, o := range map[string]Options{
		"the age of standard input": {Snapshot: "-", MaxAge: time.Hour}, "no snapshot": {}, "a web address": {Snapshot: "https://user:hunter2@host/x"}, "an endpoint for a file": {Snapshot: "x", S3Endpoint: "http://x"},
		"ten members": {Snapshot: "x", Members: 10}, "a negative age": {Snapshot: "x", MaxAge: -1}, "our own flag": {Snapshot: "x", EtcdArgs: []string{"--name=x"}},
		"a password for nobody": {Snapshot: "x", As: Login{Password: "hunter2"}},
	} {
		if err := o.Validate(); err == nil || !strings.Contains(err.Error(), "\nhint: ") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want an error with a hint and without the secret", what, err)
		}
	}
}

// Whenever it is told to end, it does, and leaves nothing: see onProcess.
func TestAnInterruptedRehearsal(t *testing.T) {
	path := aFile(t, 2000)
	why := errors.New("interrupted")
	for _, at := range []string{"fetched", "up on the", "restoring", "first write", "powered off"} {
		t.Run(at, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			var told progress
			told.told = func(e harness.Event) {
				if strings.Contains(e.Text, at) {
					cancel(why)
				}
			}
			_, err := Run(ctx, onProcess(t), Options{Snapshot: path, Progress: told.take})
			if context.Cause(ctx) == nil {
				t.Fatalf("got no event with %q, want one; the rehearsal returned %v", at, err)
			}
			if !errors.Is(err, why) && !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want the cancellation or its cause", err)
			}
		})
	}
}
