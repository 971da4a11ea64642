package clusterimport

import (
	"os"
	"testing"
)

func TestImportRecordsTheSizeOfTheDatabase(t *testing.T) {
	fakeNodes(t, unitNode+"-- a/var/lib/kv/member/snap/db --\n")
	must(t, os.Truncate("a/var/lib/kv/member/snap/db", 5<<20+1))
	_, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, content("out/cluster.yaml"), "database-size: 6MiB")
}

func TestImportNotesAnUnknownSize(t *testing.T) {
	fakeNodes(t, unitNode)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "could not read the size of /var/lib/kv/member/snap/db")
}
