package drill_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/fixtures/s3gateway"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
)

// flipABit damages a file.
func flipABit(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	content[len(content)/2] ^= 1
	return os.WriteFile(path, content, 0o600)
}

// bucketServed is an S3 server of the user's.
func bucketServed(t *testing.T) (*s3server.Server, drill.Options) {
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
	c := server.Credentials()
	t.Setenv("AWS_ACCESS_KEY_ID", c.AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", c.SecretKey)
	return server, drill.Options{Store: "s3://backups/here", S3Endpoint: endpoint}
}

// A store that does not answer is not the procedure's failure: nobody knows what
// it holds. What was to be done on the hosts after that is not done.
func TestStoreOutageDuringRecoveryIsAnError(t *testing.T) {
	if !alone(t) {
		return
	}
	get := s3server.Requests{Method: "GET"}
	for _, c := range []struct {
		struck s3server.Requests
		by     s3server.Fault
		within time.Duration
	}{
		{struck: get, by: s3server.Busy{}},
		{struck: get, by: s3server.Cut{After: 100}},
		{by: s3server.Silent{}, within: 15 * time.Second}, // the procedure's time runs out first
	} {
		t.Run(c.by.String(), func(t *testing.T) {
			r := newRig(t)
			server, o := bucketServed(t)
			o.Within = c.within
			s := stopped(
				harness.Step{Name: "fail", Do: act(func(context.Context, harness.Host) (harness.Output, error) {
					server.Inject(c.struck, 0, c.by)
					return harness.Output{}, nil
				})},
				harness.Step{Name: "fetch", On: harness.Everyone, Do: harness.FetchBackup{To: "/root/x.db"}},
				harness.Step{Name: "touch the host", On: harness.Everyone, Do: harness.Script("touch /root/touched")},
			)
			s.Backups.Every = 200 * time.Millisecond
			_, err := r.run(t.Context(), t, s, o)
			if !errors.Is(err, store.ErrUnavailable) {
				t.Fatalf("got %v, want ErrUnavailable", err)
			}
			says(t, err.Error(), "step 4 (fetch): fetch a backup: ", "s3://backups/here")
			if transcript := read(t, r.latest(t), "transcript.txt"); strings.Contains(transcript, "touched") {
				t.Errorf("got this transcript, want no step after the failed fetch:\n%s", transcript)
			}
		})
	}
}

// The whole of a restore with backups and a bundle works against a server that others
// wrote; what was kept in it stays, where it was asked for.
func TestRestoreFromThirdPartyS3Server(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	if !alone(t) {
		return
	}
	r := newRig(t)
	g, err := s3gateway.Start(t.Context(), "../../fixtures/versitygw", "backups")
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := g.Close(); err != nil {
			t.Error(err)
		}
	}()
	t.Setenv("AWS_ACCESS_KEY_ID", g.AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", g.SecretKey)
	t.Setenv("AWS_REGION", "us-east-1")
	report := r.held(t, rkeLike(rkeRestored()...), drill.Options{Store: "s3://backups/here", S3Endpoint: g.Endpoint})
	secretless(t, report.Directory, report, nil, g.AccessKey, g.SecretKey)
	if report.Keeping != harness.KeptInS3 {
		t.Errorf("got backups kept in %q, want S3", report.Keeping)
	}
	for _, name := range []string{"backup-001.db", "pki.bundle.tar.gz"} {
		if found, err := filepath.Glob(filepath.Join(g.Dir, "backups", "here", store.DrillPrefix+report.Drill, name)); err != nil || len(found) != 1 {
			t.Errorf("%s: got %v, %v, want one file", name, found, err)
		}
	}
}

// A store that cannot be reached is known before anything is started.
func TestUnreachableStoreIsRefusedBeforeHostsStart(t *testing.T) {
	r := newRig(t)
	server, o := bucketServed(t)
	server.Inject(s3server.Requests{}, 0, s3server.Busy{})
	s := stopped()
	s.Backups.Every = time.Second
	begun := false
	o.Progress = func(e harness.Event) { begun = begun || e.Kind == harness.HostLine }
	if _, err := r.run(t.Context(), t, s, o); !errors.Is(err, store.ErrUnavailable) || begun {
		t.Errorf("got begun %v, %v, want ErrUnavailable before the drill begins", begun, err)
	}
}

// rkeLike is a small drill of a cluster with TLS that keeps its bundle in a
// bucket, and loses its host.
func rkeLike(then ...harness.Step) harness.Scenario {
	s := crash()
	s.Given.TLS = harness.TLSFiles{
		CA: "/ssl/ca.pem", CAKey: "/ssl/ca-key.pem", Cert: "/ssl/etcd.pem", Key: "/ssl/etcd-key.pem",
		PeerCert: "/ssl/etcd.pem", PeerKey: "/ssl/etcd-key.pem",
	}
	s.Backups = harness.BackupJob{Every: 300 * time.Millisecond, Bucket: "snapshots", Bundle: "pki.bundle.tar.gz"}
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Everyone}}
	s.Recover = append(stepList{
		{Name: "order a host", Do: harness.NewHosts{Names: []string{"m1"}}},
		{Name: "fetch", On: harness.Everyone, Do: harness.FetchBackup{To: "/root/x.db"}},
		{Name: "fetch the bundle", On: harness.Everyone, Do: harness.FetchBundle{To: "/root/pki.bundle.tar.gz"}},
	}, then...)
	s.Promises = []harness.Check{check.ProcedureCompleted{}, check.CutAtSnapshot{}, check.ServiceRestored{}, check.ClusterID{}}
	return s
}

// rkeRestored restores in no time, while what clients sent to the old member is under
// way: only a cluster ID of its own tells afterwards which of the two answered that.
func rkeRestored() []harness.Step {
	return []harness.Step{
		{Name: "certify", On: harness.Everyone, Do: harness.Certify{Bundle: "/root/pki.bundle.tar.gz"}},
		{Name: "restore", On: harness.Everyone, Replaces: true, Do: harness.Script(`etcdutl snapshot restore /root/x.db --data-dir /var/lib/etcd ` +
			`--name {{name}} --initial-advertise-peer-urls {{peer name}} --initial-cluster {{cluster "m1"}} --initial-cluster-token {{token}}-restored`)},
		{Name: "start", On: harness.Everyone, Do: harness.Script("cat > /root/etcd.yaml <<'EOF'\n{{manifest name}}EOF\nmv /root/etcd.yaml " + harness.ManifestPath)},
		{Name: "wait", On: harness.Everyone, Await: true, Do: harness.Script(`{{etcdctl name}} endpoint health`)},
		{Name: "announce", Do: harness.Announce{Hosts: []string{"m1"}}},
	}
}

// A bundle that is restored from gives certificates that clients trust, keys on
// hosts are for their owner alone, and nothing that is kept of the drill has one.
func TestBundleGivesTrustedCertificatesAndLeaksNoKey(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	look := harness.Step{Name: "look", On: harness.Everyone, Do: harness.Script("ls -l /ssl")}
	report := r.held(t, rkeLike(append(rkeRestored(), look)...), drill.Options{})
	says(t, read(t, report.Directory, "transcript.txt"), "-rw-------", "etcd-key.pem")
	err := filepath.WalkDir(report.Directory, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text := read(t, path)
		if files, err := pki.ReadBundle(strings.NewReader(text)); err == nil || strings.Contains(text, "PRIVATE KEY") {
			t.Errorf("%s holds a key, or is a bundle of %d files", path, len(files))
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// A bundle that leads out of its directory, or has no authority, is refused
// before anything is made of it.
func TestInvalidBundleIsRefused(t *testing.T) {
	t.Parallel()
	authority, err := pki.New("another", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for name, files := range map[string][]pki.File{
		"certificate is missing": {pki.NewFile("ssl/ca-key.pem", authority.KeyPEM())},
		"key is missing":         {pki.NewFile("ssl/ca.pem", authority.CertPEM())},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			other := harness.Step{Name: "lay another bundle", On: harness.Everyone, Do: act(func(ctx context.Context, h harness.Host) (harness.Output, error) {
				var text strings.Builder
				if err := pki.WriteBundle(&text, files); err != nil {
					return harness.Output{}, err
				}
				return harness.Output{}, h.Upload(ctx, "/root/pki.bundle.tar.gz", 0o600, strings.NewReader(text.String()))
			})}
			report, err := r.run(t.Context(), t, rkeLike(append([]harness.Step{other}, rkeRestored()...)...), drill.Options{Within: 20 * time.Second})
			if err != nil {
				t.Fatal(err)
			}
			if report.Verdict != harness.Violated {
				t.Errorf("got %s: %+v, want the verdict violated", report.Verdict, report.Findings)
			}
			says(t, read(t, report.Directory, "transcript.txt"), "the bundle's /ssl/ca.pem")
		})
	}
}
