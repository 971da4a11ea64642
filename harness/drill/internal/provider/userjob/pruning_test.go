package userjob

import (
	"slices"
	"testing"
)

func TestOnlyOldBackupsThatAreGoneCountAsRemoved(t *testing.T) {
	for want, left := range map[string][]string{
		"unlimited space in /backups on m1 (the job removed none of 2 old backups)":     {"20270301-1100.db.gz", "old/20270301-1000.db"},
		"the intended retention in /backups on m1 (the job removed 1 of 2 old backups)": {"20270301-1100.db"},
	} {
		backup := fileWith("20270301-1200.db", &content{revision: 7})
		h := historyOf(backup)
		for _, name := range left {
			h.catalog.files = append(h.catalog.files, fileWith(name, backup.content))
		}
		if got := h.describePruning(scene{age: 1, older: map[place][]int{backup.place(): {1, 2}}}); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
