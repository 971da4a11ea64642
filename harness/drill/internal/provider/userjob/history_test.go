package userjob

import (
	"slices"
	"testing"
	"time"
)

func fileWith(name string, c *content) file {
	return file{location: "/backups", host: "m1", path: "/backups/" + name, content: c}
}

// historyOf returns the history of an hourly job that has written one backup at noon.
func historyOf(backup file) *history {
	noon := time.Date(2027, time.March, 1, 12, 0, 0, 0, time.UTC)
	files := []file{backup}
	h := &history{catalog: &catalog{files: files}, step: time.Hour, spared: map[string]bool{}, now: noon}
	h.adopt(attempt{started: noon, written: files, fresh: files})
	return h
}

func TestTheNextRunFindsTheEmptyFileOfAFailedRotation(t *testing.T) {
	latest := fileWith("latest.gz", &content{revision: 7})
	h := historyOf(latest)
	h.catalog.files = []file{fileWith("previous.gz", latest.content), fileWith("latest.gz", &content{problem: "it is empty"})}

	h.follow(scene{age: 1})
	if got := h.changesIn(latest.place(), scene{age: 2}).Remove; len(got) > 0 {
		t.Errorf("got the removal of %q, want none", got)
	}
}

func TestAPackedOrMovedOldBackupIsNotNew(t *testing.T) {
	backup := fileWith("20270301-1200.db", &content{revision: 7})
	h := historyOf(backup)
	s := scene{age: 1, older: map[place][]int{backup.place(): {2}}}
	for name, want := range map[string]bool{"20270301-1200.db": false, "20270301-1100.db.gz": true, "old/20270301-1000.db": true} {
		if got := h.isFromScene(fileWith(name, backup.content), s); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestBackdatingMovesEveryRunAndTheOldestFirst(t *testing.T) {
	newest := fileWith("20270301-1200.db", &content{revision: 9})
	h := historyOf(newest)
	h.catalog.files = append(h.catalog.files, fileWith("20270301-1159.db", &content{revision: 8}), fileWith("20270301-1059.db", &content{revision: 7}))

	var got []string
	for _, m := range h.movesBack(h.now.Add(-90*time.Second), h.now.Add(5*time.Second))[newest.place()] {
		got = append(got, m.From+" "+m.To)
	}
	want := []string{"20270301-1059.db 20270301-0959.db", "20270301-1159.db 20270301-1059.db", "20270301-1200.db 20270301-1100.db"}
	if !slices.Equal(got, want) {
		t.Errorf("got the moves %q, want %q", got, want)
	}
}
