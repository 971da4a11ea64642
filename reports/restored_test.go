package reports

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestTheRestoredPackingIsThatOfTheUsedFile(t *testing.T) {
	actions := map[string]harness.CallAction{
		"echo": harness.ActionIdle, "rm": harness.ActionRemove,
		"cat": harness.ActionRead, "ls": harness.ActionRead, "sha256sum": harness.ActionRead, "stat": harness.ActionRead,
		"cp": harness.ActionCopy, "scp": harness.ActionCopy, "tar": harness.ActionCopy,
	}
	for commands, want := range map[string][]string{
		"etcdutl snapshot restore /srv/latest.db":                {""},
		"scp m1:/srv/latest.db .; echo s3://b/latest.db.gz":      {""},
		"aws s3 cp s3://b/latest.db.gz .; gunzip latest.db.gz":   {"gzip"},
		"aws s3 cp s3://b/latest.db.gz .; tar -xzf latest.db.gz": {"gzip"},
		"aws s3 cp s3://b/latest.db.gz .; tar xvzf latest.db.gz": {"gzip"},
		"aws s3 cp s3://b/latest.db.gz .; cp /srv/latest.db .":   {"", "gzip"},
		"etcdutl snapshot restore /tmp/latest.db":                {"", "gzip"},

		"aws s3 cp s3://b/latest.db.gz .; etcdutl snapshot restore latest.db": {"", "gzip"},
		"aws s3 cp s3://b/latest.db.gz .; tar -tJf latest.db.gz":              {"", "gzip"},
		"gunzip -f latest.db.gz; etcdutl snapshot restore /srv/latest.db":     {"", "gzip"},

		"ls /srv/latest.db; stat /srv/latest.db; sha256sum /srv/latest.db": {"", "gzip"},
		"rm /srv/latest.db":              {"", "gzip"},
		"tar -tf /srv/latest.db":         {"", "gzip"},
		"tar -cf old.tar /srv/latest.db": {"", "gzip"},
		"aws s3 ls s3://b/latest.db.gz":  {"", "gzip"},
		"ls /srv/latest.db; aws s3 cp s3://b/latest.db.gz .; gzip -d latest.db.gz": {"gzip"},
		"cat /srv/latest.db; aws s3 cp s3://b/latest.db.gz .":                      {"", "gzip"},
		"./download s3://b/latest.db.gz; cp /srv/latest.db .":                      {"", "gzip"},
	} {
		ev := &harness.Evidence{
			Backups: []harness.Backup{{Revision: 7}},
			BackupJob: &harness.BackupJobRecord{Files: []harness.BackupFile{
				{Host: "m1", Path: "/srv/latest.db", Revision: 7}, {Path: "s3://b/latest.db.gz", Packed: "gzip", Revision: 7},
			}},
		}
		for command := range strings.SplitSeq(commands, "; ") {
			argv := strings.Fields(command)
			call := harness.StepCall{Program: argv[0], Args: argv[1:], Action: cmp.Or(actions[argv[0]], harness.ActionChange)}
			if call.Program == "aws" || call.Program == "etcdutl" {
				call.Subcommand = strings.Join(argv[1:3], " ")
			}
			ev.Calls = append(ev.Calls, call)
		}
		if got := restoredOf(ev, &harness.Loss{Cut: 7}).Packed; !slices.Equal(got, want) {
			t.Errorf("%s: got the packings %q, want %q", commands, got, want)
		}
	}
}
