package snapshot

import (
	"strings"
	"testing"
)

func TestANewerFileIsReportedUnlessItIsKnownToBeSomethingElse(t *testing.T) {
	newest := inMemory("failed", someBinary)
	newest.role(t.Context())
	damaged := []*backup{damagedBackup("3.db"), damagedBackup("2.db"), damagedBackup("1.db")}
	for name, c := range map[string]struct {
		files            []*backup
		droppedForMember bool
		want             string
	}{
		"unknown content":                    {[]*backup{inMemory("data", someBinary)}, false, "data"},
		"an older file":                      {[]*backup{aged(day, inMemory("data", someBinary))}, false, ""},
		"a later date in its name":           {[]*backup{aged(day, inMemory("2020-06-11.x", someBinary))}, false, "2020-06-11.x"},
		"a log and a script":                 {[]*backup{inMemory("a.log", someText), inMemory("run", "#!/bin/sh\n")}, false, ""},
		"a dropped log and script":           {[]*backup{inMemory("a.log", someText), inMemory("run", "#!/bin/sh\n")}, true, ""},
		"damage in another cluster's series": {append([]*backup{ofCluster("4.db", "n1")}, damaged...), true, "3.db 2.db"},
		"a series of an unknown cluster":     {append([]*backup{damagedBackup("4.db")}, damaged...), true, "4.db 3.db 2.db 1.db"},
	} {
		all := append([]*backup{newest}, c.files...)
		folder := choiceOf(all...)
		firstBackup(t.Context(), all)
		if c.droppedForMember {
			folder.files = all[:1]
		}
		if got := strings.Join(folder.unidentifiedAfter(t.Context(), newest, all), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
