//go:build linux

package clusterimport

import (
	"os"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestImportProposesTheBackupJob(t *testing.T) {
	for _, c := range []struct{ name, node, proposal, files string }{
		{
			name: "cron",
			node: `
-- a/var/spool/cron/crontabs/root --
0 1 * * * /opt/other
0 2 * * * flock /run/lock/b /opt/save >> /var/log/etcd 2>&1
-- a/opt/save --
#!/bin/sh
etcdctl snapshot save /srv/backups/etcd.db
-- a/opt/other --
CANARY
-- a/var/log/etcd --
+ etcdctl snapshot save CANARY
-- a/etc/cron.d/other --
0 1 * * * root CANARY
-- a/etc/cron.d/defragment --
0 1 * * * root etcdctl defrag
`,
			proposal: "backup-job: {cron: /var/spool/cron/crontabs/root, lines: [2], files: [/srv/backups]}",
			files:    " opt/save var/spool/cron/crontabs/root",
		},
		{
			name: "timer",
			node: `
-- a/says/list-units --
etcd-backup.service loaded inactive dead
-- a/etc/systemd/system/etcd-backup.timer --
[Timer]
OnCalendar=daily
-- a/etc/systemd/system/etcd-backup.service --
[Service]
Environment=TARGET=/srv/backups
ExecStart=/opt/save
-- a/opt/save --
#!/bin/sh
etcdctl snapshot save "$TARGET/$(date +%F).db"
`,
			proposal: "backup-job: {timer: etcd-backup.timer, files: [/srv/backups]}",
			files:    " etc/systemd/system/etcd-backup.service etc/systemd/system/etcd-backup.timer opt/save",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			fakeNodes(t, podNode+c.node)
			text, err := run(t, Options{}, "a")
			must(t, err)
			wantIn(t, text, c.proposal)
			wantFiles(t, "out/a", podFiles+c.files)
			if sent := content("sent"); strings.Contains(sent, "CANARY") {
				t.Errorf("want no unrelated file to leave the node, but it sent:\n%s", sent)
			}
			if copied := content("out/a/var/spool/cron/crontabs/root"); strings.Contains(copied, "/opt/other") {
				t.Errorf("want no unrelated entry in the copy, but got:\n%s", copied)
			}

			settings := content("out/cluster.yaml")
			wantIn(t, settings, "\n# "+c.proposal)
			must(t, os.WriteFile("out/cluster.yaml", []byte(strings.Replace(settings, "# backup-job", "backup-job", 1)), 0o644))
			cluster, err := layout.Load("./out", 0, nil)
			must(t, err)
			if cluster.Job == nil {
				t.Error("got no backup job, want the uncommented proposal")
			}
		})
	}
}

func TestImportCopiesTheEnvironmentOfAJobWithoutAScript(t *testing.T) {
	fakeNodes(t, podNode+`
-- a/says/list-units --
etcd-backup.service loaded inactive dead
-- a/etc/systemd/system/etcd-backup.timer --
[Timer]
OnCalendar=hourly
-- a/etc/systemd/system/etcd-backup.service --
[Service]
EnvironmentFile=/etc/etcd/backup.env
ExecStart=/usr/local/bin/etcdctl snapshot save ${TARGET}/hourly.db
-- a/etc/etcd/backup.env --
TARGET=/srv/backups
ETCDCTL_USER=root:hunter22
`)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "{timer: etcd-backup.timer, files: [/srv/backups]}")
	wantIn(t, content("out/a/etc/etcd/backup.env"), "TARGET=/srv/backups\nETCDCTL_USER=root:REDACTED\n")
}

func TestAnUnreadableBackupJobDoesNotEndTheImport(t *testing.T) {
	fakeNodes(t, podNode+`
-- a/says/sudo --
a password is required
-- a/etc/cron.d/etcd-closed --
0 1 * * * root etcdctl snapshot save /srv/backups/etcd.db
`)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "No backup job was found", "/etc/cron.d/etcd-closed is not readable")
}

func TestBackupLocations(t *testing.T) {
	for _, c := range []struct{ source, want string }{
		{"dir=${1:-/srv/b}\nfile=\"$dir/$(date +%F).db\"\nETCDCTL_API=3 etcdctl snapshot save \\\n  \"$file\"", "/srv/b"},
		{"etcdctl snapshot save /srv/b/on-$HOSTNAME/etcd.db", "/srv/b"},
		{"TO=s3://b/prod\netcdctl snapshot save /srv/a.db\naws s3 cp /srv/a.db $TO/", "s3://b/prod"},
		{"aws s3 sync /b s3://b/prod\naws s3 cp a s3://c.d/etcd.db\naws s3 cp a s3://e.f", "s3://b/prod s3://c.d s3://e.f"},
		{"# see s3://old/prod/\netcdctl snapshot save /tmp/a.db", ""},
		{"etcdctl snapshot save $UNKNOWN/etcd/a.db", ""},
	} {
		if got := strings.Join(backupLocations(c.source), " "); got != c.want {
			t.Errorf("got %q, want %q, for:\n%s", got, c.want, c.source)
		}
	}
}
