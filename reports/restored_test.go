package reports

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestTheRestoredPackingIsThatOfTheUsedFile(t *testing.T) {
	for commands, want := range map[string][]string{
		"etcdutl snapshot restore /srv/latest.db":                             {""},
		"scp m1:/srv/latest.db .; echo s3://b/latest.db.gz":                   {""},
		"aws s3 cp s3://b/latest.db.gz .; etcdutl snapshot restore latest.db": {"gzip"},
		"aws s3 cp s3://b/latest.db.gz .; cp /srv/latest.db .":                {"", "gzip"},
		"etcdutl snapshot restore /tmp/latest.db":                             {"", "gzip"},
	} {
		ev := &harness.Evidence{
			Backups: []harness.Backup{{Revision: 7}},
			BackupJob: &harness.BackupJobRecord{Files: []harness.BackupFile{
				{Host: "m1", Path: "/srv/latest.db", Revision: 7}, {Path: "s3://b/latest.db.gz", Packed: "gzip", Revision: 7},
			}},
		}
		for command := range strings.SplitSeq(commands, "; ") {
			call := harness.StepCall{Args: strings.Fields(command)[1:], Action: harness.ActionCopy}
			if strings.HasPrefix(command, "echo") {
				call.Action = harness.ActionIdle
			}
			ev.Calls = append(ev.Calls, call)
		}
		if got := restoredOf(ev, &harness.Loss{Cut: 7}).Packed; !slices.Equal(got, want) {
			t.Errorf("%s: got the packings %q, want %q", commands, got, want)
		}
	}
}
