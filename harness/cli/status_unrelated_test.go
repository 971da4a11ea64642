package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestReadyAfterEditsThatAffectNoResult(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, sizes: [1MiB]")
	writeInput(t, "runbooks/restore.conf", `for check in "$here"/checks.d/*; do "$check"; done # see contacts.md`+"\n")
	writeInput(t, "cluster/all/opt/etcd-backup/backup.sh", "true\n")
	writeInput(t, "runbooks/facts.bash", "hosts=(m1)\n")
	s.call("test", exitHeld)
	s.call("policy", exitHeld)

	for _, edit := range []struct{ file, text string }{
		{"runbooks/.gitignore", "!/lib/\n"},
		{"runbooks/.gitattributes", "*.sh eol=lf\n"},
		{"cluster/.gitattributes", "* -text\n"},
		{"runbooks/postgres.md", "Run `pg_restore`.\n"},
		{"runbooks/contacts.md", "Call the second line.\n"},
		{"runbooks/docs/network.png", "\x89PNG\x00"},
		{"runbooks/notes.txt", "Ask about the quota.\n"},
		{"runbooks/LICENSE", "Ours.\n"},
		{"runbooks/facts.bash.old", "false\n"},
		{"runbooks/facts.bash.old.2", "false\n"},
		{"runbooks/facts.bash.new", "owner=nobody\n"},
		{"cluster/README.md", "These are our nodes.\n"},
		{"cluster/all/opt/etcd-backup/backup.sh.old", "false\n"},
		{"cluster/cluster.yaml", "# Ask us before you change this.\n\n" + strings.ReplaceAll(fileText(t, "cluster/cluster.yaml"), "\n", " # checked\n")},
		{planfile.Name, fileText(t, planfile.Name) + "exclude: [runbooks/postgres.md, runbooks/absent]\n"},
	} {
		writeInput(t, edit.file, edit.text)
		s.code = 0
		s.stdout.Reset()
		if code := s.execute(t.Context(), "status"); code != exitHeld {
			t.Errorf("after an edit of %s: got exit %d, want 0:\n%s", edit.file, code, &s.stdout)
		}
	}
}

func TestStatusComparesADocumentThatTheRunbookMayRead(t *testing.T) {
	s := newReadyApp(t)
	for _, c := range []struct{ code, file string }{
		{`grep '^\$ ' steps.md | sh`, "runbooks/steps.md"},
		{`hosts=$(cat "$SITE.txt")`, "runbooks/prod.txt"},
		{`for check in "$here/checks.d"/*; do "$check"; done`, "runbooks/checks.d/README.md"},
		{`scp -r "$here/settings" m1:`, "runbooks/settings/members.txt"},
		{`diff restore.conf.old restore.conf`, "runbooks/restore.conf.old"},
		{`true`, "runbooks/members.old"},
		{`true`, "cluster/m1/etc/default/etcd.old"},
		{`true`, "cluster/m1/etc/hosts.txt"},
	} {
		writeInput(t, "runbooks/restore.conf", c.code+"\n")
		s.call("test", exitHeld)
		writeInput(t, c.file, "false\n")
		s.call("status", exitInconclusive, "data-lost: "+c.file)
		s.must(os.Remove(c.file))
	}
}

func TestStatusComparesTheValuesOfClusterYAML(t *testing.T) {
	s := newReadyApp(t)
	const settings = "auth: password\npasswords:\n  root: |-\n    Winter\n    #24\n"
	writeInput(t, "cluster/cluster.yaml", settings)
	s.call("test", exitHeld)
	writeInput(t, "cluster/cluster.yaml", strings.Replace(settings, "#24", "#25", 1))
	s.call("status", exitInconclusive, "data-lost: cluster/cluster.yaml")
}

func TestReadyWhereverTheCredentialsAre(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "mine/token", "K10abc::server:secret\n")
	for _, name := range []string{"mine/old.yaml", "mine/new.yaml"} {
		writeInput(t, name, "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{identity: {}}]}]\n")
	}
	writeInput(t, planfile.Name, smallPlan+"rehearse: {token-file: token, encryption-config: [old.yaml, new.yaml]}\n")
	s.call("status", exitInconclusive, "rehearsal: encryption-config, token-file") // they add checks

	s.call("rehearse --token-file mine/token --encryption-config mine/old.yaml", exitHeld)
	s.call("status", exitInconclusive, "rehearsal: encryption-config")
	s.call("rehearse --token-file mine/token --encryption-config mine/old.yaml --encryption-config mine/new.yaml", exitHeld)
	s.call("status", exitHeld)
	s.edit("token-file: token", "token-file: ~/token")
	s.call("status", exitHeld)
}

func TestRehearsalFindsTheKeyWhereTheRunbookDoes(t *testing.T) {
	s := newReadyApp(t)
	t.Setenv("HOME", t.TempDir())
	file := filepath.Join(os.Getenv("HOME"), "etcd-backup.key")
	expectKey := func(line, want string) {
		t.Helper()
		s.rehearse = func(ctx context.Context, rt harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
			s.same("the key of "+line, o.Unpacking.AgeIdentity, want)
			return s.rehearseFile(ctx, rt, o)
		}
		s.call(line, exitHeld)
	}

	expectKey("rehearse", "")
	writeInput(t, file, "age-encryption.org/v1\n-> scrypt") // a passphrase protects it
	expectKey("rehearse", "")

	key, err := age.GenerateX25519Identity()
	s.must(err)
	writeInput(t, file, key.String()+"\n")
	expectKey("rehearse", file)
	s.call("status", exitHeld)
	expectKey("rehearse sample-backup.db", file)
	expectKey("rehearse --age-identity other.key", "other.key")
	expectKey("rehearse --decrypt-command cat", "")
}
