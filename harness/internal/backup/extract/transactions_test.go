package extract

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// generated writes a snapshot with keys under /app/.
func generated(t testing.TB, keys, valueBytes int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "backup.db")
	_, err := dataset.Write(t.Context(), path, dataset.Spec{Keys: keys, ValueSize: valueBytes, Prefix: "/app/"})
	must(t, err)
	return path
}

// reach writes until the server has the revision of a generated snapshot, as apply.sh requires.
func (s *server) reach(revision int64) {
	for range revision - s.revision() {
		s.put("/other", "")
	}
}

func TestTransactionsRespectEtcdsLimits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		limits           Limits
		keys, valueBytes int
	}{
		"default operations": {defaultLimits, DefaultOperations + 1, 1},
		"fewer operations":   {Limits{3, DefaultRequestBytes}, 7, 1},
		"fewer bytes":        {Limits{DefaultOperations, 20_000}, 12, 4000},
	} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, "", fmt.Sprint("--max-txn-ops=", c.limits.Operations), fmt.Sprint("--max-request-bytes=", c.limits.RequestBytes))
			result := extracted(t, Options{Backup: generated(t, c.keys, c.valueBytes), Prefixes: []string{"/app/"}, Limits: c.limits})
			s.reach(result.From.Revision)
			s.wantApplied(result.Written, c.keys, 0)
			if got := len(s.get("/app/")); got != c.keys {
				t.Errorf("got %d keys, want %d", got, c.keys)
			}
		})
	}
}

func TestLargeValuesStopNoOtherKey(t *testing.T) {
	t.Parallel()
	const large = maxClientBytes + 1000
	roomy := startServer(t, "", fmt.Sprint("--max-request-bytes=", 2*large))
	c, err := clientv3.New(clientv3.Config{Endpoints: roomy.Endpoints(), MaxCallSendMsgSize: 2 * large})
	must(t, err)
	defer c.Close()
	_, err = c.Put(t.Context(), "/app/a", strings.Repeat("x", large))
	must(t, err)
	roomy.put("/app/b", strings.Repeat("x", DefaultRequestBytes-200))
	roomy.put("/app/c", "small")
	result := extracted(t, Options{Backup: roomy.save(), Prefixes: []string{"/app/"}})
	if got := strings.Join(result.Warnings, "\n"); !strings.Contains(got, "/app/a may need --max-request-bytes=") {
		t.Errorf("got the warnings %q, want one about /app/a", got)
	}

	strict := startServer(t, "")
	script := filepath.Join(result.Written, applyFile)
	const before36 = `case $* in *--max-request-bytes*) exit 1 ;; esac; exec "$@"`
	old, _ := exec.Command("sh", script, "--restored-since", "sh", "-c", before36, "sh", strict.etcdctl(), strict.endpointFlag()).CombinedOutput()
	wantText(t, string(old), "etcdctl 3.6 or later", "Created 2 of 3 keys")
	strict.deletePrefix("/app/")

	output, err := exec.Command("sh", script, "--restored-since", strict.etcdctl(), strict.endpointFlag()).CombinedOutput()
	if out := string(output); err == nil || !strings.Contains(out, "Created 2 of 3 keys") || strings.Contains(out, "xxx") {
		t.Errorf("with etcd's default limit: got %v and %.500q, want a failure after two keys, and no value", err, out)
	}
	roomy.deletePrefix("/app/a")
	roomy.wantApplied(result.Written, 1, 2)
}

func TestLeasedKeysAreCreatedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	lease, err := s.Grant(t.Context(), 3600)
	must(t, err)
	s.put("/app/lock", "holder", clientv3.WithLease(lease.ID))
	o := Options{Backup: s.save(), Prefixes: []string{"/app/"}}
	if result := extracted(t, o); result.Written != "" || !strings.Contains(result.Text(), "Left out: 1 key with a lease") {
		t.Errorf("got %s, want the key counted, and nothing written", result.Text())
	}

	o.IncludeLeased = true
	s.deletePrefix("/app/")
	s.wantApplied(extracted(t, o).Written, 1, 0)
}

func TestApplyFailsUnlessEveryKeyExists(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	backup := generated(t, 2, 10)
	s.reach(3)
	for name, damage := range map[string]func(file string) error{
		"a file is missing": os.Remove,
		"a file is empty":   func(file string) error { return os.Truncate(file, 0) },
		"a value is cut":    func(file string) error { return os.Truncate(file, 65) },
	} {
		s.deletePrefix("/app/")
		dir := extracted(t, Options{Backup: backup, Prefixes: []string{"/app/"}, Limits: Limits{1, DefaultRequestBytes}}).Written
		must(t, damage(filepath.Join(dir, "0000002.txn")))
		if out, err := s.apply(dir); err == nil || len(s.get("/app/")) != 1 {
			t.Errorf("%s: got %v and %q, want a failure after the first key", name, err, out)
		}
	}

	script := filepath.Join(extracted(t, Options{Backup: backup, Prefixes: []string{"/app/"}}).Written, applyFile)
	for args, want := range map[string]string{"": "Usage:", "--help": "Usage:", "true": "is not that of etcdctl"} {
		if out, err := exec.Command("sh", append([]string{script}, strings.Fields(args)...)...).CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("apply.sh %s: got %v and %q, want a failure with %q", args, err, out, want)
		}
	}
}

func TestApplyShowsProgress(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	s.reach(3)
	out, err := s.apply(extracted(t, Options{Backup: generated(t, 2, 10), Prefixes: []string{"/app/"}, Limits: Limits{1, DefaultRequestBytes}}).Written)
	must(t, err)
	wantText(t, out, "apply.sh: 1 of 2 keys (50%)\nCreated 2 of 2 keys")
}

func TestApplyRefusesATerminal(t *testing.T) {
	t.Parallel()
	const terminal = `cut -b -4095 | "$@" 2>&1 | awk '{ print $0 "\r" }'` // what `ssh -tt` does to the lines
	s := startServer(t, "")
	script := filepath.Join(extracted(t, Options{Backup: generated(t, 1, 6000), Prefixes: []string{"/app/"}}).Written, applyFile)
	out, err := exec.Command("sh", script, "sh", "-c", terminal, "sh", s.etcdctl(), s.endpointFlag()).CombinedOutput()
	if created := len(s.get("/app/")); err == nil || !strings.Contains(string(out), "in a terminal") || created > 0 {
		t.Errorf("got %v, %q and %d keys, want a refusal and none", err, out, created)
	}
}

func TestApplyNeedsOnlyThePrefixAndEndsWithoutEtcd(t *testing.T) {
	t.Parallel()
	s := startServer(t, "", "--bcrypt-cost=4")
	s.put("/app/a", "1")
	backup := s.save()
	s.deletePrefix("/app/")
	for _, line := range []string{
		"user add root:root", "user grant-role root root", "user add app:app", "role add app", "user grant-role app app",
		"role grant-permission app readwrite /app/ --prefix", "auth enable",
	} {
		runTool(t, "etcdctl", append(strings.Fields(line), s.endpointFlag())...)
	}
	dir := extracted(t, Options{Backup: backup, Prefixes: []string{"/app/"}}).Written
	if out, err := s.apply(dir, "--user=app:app"); err != nil {
		t.Errorf("got %v and %q, want success", err, out)
	}

	must(t, s.cluster.Stop())
	if out, err := s.apply(dir, "--command-timeout=100ms"); err == nil || !strings.Contains(out, "cannot read from etcd") {
		t.Errorf("got %v and %q without etcd, want a failure that says so", err, out)
	}
}
