package lack

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAMissingDownloadExplainsOnlyItsOwnFile(t *testing.T) {
	aws := harness.Lack{Kind: harness.LacksProgram, Name: "aws"}
	download := harness.Sighting{Missing: aws, Confirmed: &aws, Args: "s3 cp s3://backups/latest.db /tmp/snap.db", Source: "aws $ARGS || true"}
	for file, want := range map[string]bool{"/tmp/snap.db": true, "/tmp/snpa.db": false} {
		later := harness.Sighting{Missing: harness.Lack{Kind: harness.LacksFile, Name: file}}
		got := OfRunbook(&harness.RunbookTrace{Sightings: []harness.Sighting{download, later}, Shells: []harness.TracedShell{{Failed: true}}}, nil)
		if len(got) != 1 || got[0].Fatal != want {
			t.Errorf("%s: got %+v, want one lack with Fatal %t", file, got, want)
		}
	}
}
