package cli

import (
	"archive/tar"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// writeExtractInputs writes now.db with one key, and an encrypted archive with three keys, whose key is in the home directory. Their
// histories differ, as after a restore.
func writeExtractInputs(t *testing.T) {
	t.Helper()
	old := t.TempDir()
	t.Setenv("HOME", t.TempDir())
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	writeInput(t, filepath.Join(os.Getenv("HOME"), ageIdentityName), identity.String())
	_, errNow := dataset.Write(t.Context(), "now.db", dataset.Spec{Keys: 1, ValueSize: 8, Prefix: "/app/", Seed: 1})
	_, errOld := dataset.Write(t.Context(), filepath.Join(old, "snapshot.db"), dataset.Spec{Keys: 3, ValueSize: 8, Prefix: "/app/", Seed: 2})

	var archive strings.Builder
	encrypted, err := age.Encrypt(&archive, identity.Recipient())
	packed := tar.NewWriter(encrypted)
	if err := errors.Join(errNow, errOld, err, packed.AddFS(os.DirFS(old)), packed.Close(), encrypted.Close()); err != nil {
		t.Fatal(err)
	}
	writeInput(t, "backups/last-night.tar.age", archive.String())
}

func TestExtractShowsAndWrites(t *testing.T) {
	p := newPlanApp(t)
	writeExtractInputs(t)
	t.Setenv("FIREDRILL_SHOW_VALUES", "true")
	t.Setenv("FIREDRILL_NAMESPACE", "drills")
	t.Setenv("FIREDRILL_OUT", "runs")

	const swapped = "extract backups/last-night.tar.age --prefix /app/ --against now.db"
	p.call(swapped, exitBroke, "--against is older than the backup")
	const line = swapped + " --restored-since"
	p.call(line, exitHeld)
	p.same("the output", p.stdout.String(), `backup   backups/last-night.tar.age, revision 4
against  now.db, revision 2

changed  /app/0000000000
deleted  /app/0000000001 (as in the backup)
deleted  /app/0000000002 (as in the backup)

2 keys deleted, 1 changed, 0 added, 0 unchanged.
Nothing was written. Add --out DIRECTORY to get the files that create 2 keys.
`)
	expectTexts(t, p.stderr.String(), "are those of the backup")
	p.call(line+" --show-values", exitHeld, `/app/0000000000 - "`, `" + "`)
	p.call(line+" --out undelete", exitHeld, "Wrote 2 keys to undelete", "sh undelete/apply.sh etcdctl")
	p.call(line+" --out undelete", exitBroke, "undelete already exists")
	p.call("extract backups --prefix /app/ --prefix /typo/", exitHeld, "last-night.tar.age in backups", "3 keys found", "no key under /typo/")

	p.call(line+" --json", exitHeld, `"change":"deleted"`)
	if strings.Contains(p.stdout.String(), `"old"`) {
		t.Errorf("got %s, want no value", &p.stdout)
	}
}

func TestExtractRefuses(t *testing.T) {
	p := newPlanApp(t)
	writeExtractInputs(t)
	p.call("extract now.db", exitBroke, "nothing is selected")
	p.call("extract now.db --prefix=", exitBroke, "is empty")
	p.call("extract now.db --prefix / --namespace=", exitBroke, "is empty")
	p.call("extract now.db --namespace a/b", exitBroke, "not the name of a namespace")
	p.call("extract now.db --prefix / --include-owned", exitBroke, "require --namespace")
	p.call("extract now.db --prefix / --max-txn-ops 0", exitBroke, "at least 1")
	p.call("extract now.db --prefix / --deleted-at 5", exitBroke, "require --against")
	p.call("extract - --prefix / --against -", exitBroke, "only one of")
	p.call("extract absent.db --prefix /", exitBroke, "absent.db")
	p.call("extract now.db --prefix /typo/ --out undelete", exitViolated, "the backup has no key under /typo/")

	t.Setenv("HOME", t.TempDir())
	if code := p.execute(t.Context(), "extract", "backups/last-night.tar.age", "--prefix", "/", "--out", "undelete"); code == exitHeld || exists("undelete") {
		t.Errorf("got exit %d without the key, want a failure and no directory", code)
	}
	expectTexts(t, p.stderr.String(), "--age-identity")
}

func TestRealHostsGetDeletedKeysBackFromTheStarterBackup(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	runbook := fileText(t, "../../fixtures/runbooks/real/extract-deleted-keys.sh")
	cluster := t.TempDir()
	if err := os.CopyFS(cluster, os.DirFS("../../fixtures/clusters/tls")); err != nil {
		t.Fatal(err)
	}
	settings := filepath.Join(cluster, "cluster.yaml")
	writeInput(t, settings, strings.Replace(fileText(t, settings), "backup: /srv/backups/etcd.db\n", "", 1))
	enterNewPlan(t, cluster)
	writeInput(t, "undelete/extract-deleted-keys.sh", runbook)

	const pki = "/etc/ssl/etcd/ssl/"
	args := []string{"run", "prefix-deleted", "--cluster", "./cluster", "--runbook", "undelete/extract-deleted-keys.sh", "--strict", "--rate", "40", "--verbose"}
	for _, arg := range []string{
		"{backup-before-deletion}", harness.AppPrefix, "admin@db-1",
		"--endpoints=https://127.0.0.1:7379", "--cacert=" + pki + "ca.pem", "--cert=" + pki + "operator.pem", "--key=" + pki + "operator-key.pem",
	} {
		args = append(args, "--arg="+arg)
	}
	wantOutput(t, `(?ms)^PASSED .*all 20 deleted keys are back; all \d+ acknowledged writes are\s+present`, args)
	expectTexts(t, fileText(t, "firedrill-runs/latest/transcript.txt"), ".tar.age", "Created 20 of 20 keys")
}
