package snapshot

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestNamesTellDatesAndSeries(t *testing.T) {
	for name, want := range map[string]string{
		"etcd-2026-12-26.db.gz.age":                       "etcd-#.db 2026-12-26 00:00:00",
		"etcd-20261226-0300.db":                           "etcd-#.db 2026-12-26 03:00:00",
		"snapshot_2026-12-26_201011.db":                   "snapshot_#.db 2026-12-26 20:10:11",
		"2026/12/26/etcd.db":                              "#/etcd.db 2026-12-26 00:00:00",
		"k0s_backup_2026-12-26T03_04_05_000Z.tar.gz":      "k0s_backup_#.tar 2026-12-26 03:04:05",
		"main/2026-12-26T03:04:05Z-000121/etcd.backup.gz": "main/#/etcd.backup 2026-12-26 03:04:05",
		"etcd-snapshot-server-1-1766102400.zip":           "etcd-snapshot-server-1-# 2025-12-19 00:00:00",
		"Full-00000000-20261105-1766102400.gz":            "Full-# 2025-12-19 00:00:00",
		"etcd-26.12.2026_03.15.db":                        "etcd-#.db",
		"cluster2/etcd.db.7":                              "cluster2/etcd.db.#",
		"server-1-etcd-7.db":                              "server-1-etcd-#.db",
		"etcd-26Dec2026.db":                               "etcd-#.db",
		"etcd Sat Dec  5 08:37:43 UTC 2026":               "etcd ## # UTC #",
		"etcd-Tuesday":                                    "etcd-#",

		"etcd-20261226T030405Z-m1.tar.age":                  "etcd-#-m1.tar 2026-12-26 03:04:05",
		"etcd-20261226T030405Z-a1500000000b0000-m1.tar.age": "a1500000000b0000-etcd-#-m1.tar 2026-12-26 03:04:05", // the cluster ID resembles a time
	} {
		b := backup{name: name}
		if b.parseName(); !b.dated.IsZero() {
			b.series += " " + b.dated.UTC().Format(time.DateTime)
		}
		if b.series != want {
			t.Errorf("%s is %q, want %q", name, b.series, want)
		}
	}
}

// listed returns large objects of these names, the newest first, and counts in opened how often each is opened.
func listed(content []byte, opened map[string]int, names ...string) (all []candidate) {
	for i, name := range names {
		c := candidate{name: name, modified: time.Now().Add(-time.Duration(i) * time.Hour), bytes: 1 << 30}
		c.source = func() (*Source, error) { return &Source{}, nil }
		c.open = func(context.Context) (io.ReadCloser, error) {
			opened[name]++
			return io.NopCloser(bytes.NewReader(content)), nil
		}
		all = append(all, c)
	}
	return all
}

func TestOnlyTheNewestOfOneSeriesIsOpened(t *testing.T) {
	opened := map[string]int{}
	s, err := chooseFrom(t.Context(), "here", listed(good(t, 10), opened, "3.db", "3.log", "2.db", "2.log", "1.db"), Query{})
	if err != nil || s.Object != "3.db" || len(opened) != 1 || opened["3.db"] != 1 {
		t.Errorf("got %+v, %v after opening %v, want 3.db after opening only that file, once", s, err, opened)
	}
}

func TestADamagedNewestBackupIsChosenAlthoughAnOlderOneWasCopiedLater(t *testing.T) {
	const older, newest = "etcd-2020-01-01.db", "etcd-2020-01-02.db"
	content := good(t, 10)
	copiedLater := listed(content, map[string]int{}, older)[0]
	damaged := listed(content[:len(content)/2], map[string]int{}, newest)[0]
	damaged.modified = time.Date(2020, 1, 2, 3, 0, 0, 0, time.UTC)

	s, err := chooseFrom(t.Context(), "here", []candidate{copiedLater, damaged}, Query{})
	if err != nil || s.Object != newest {
		t.Errorf("got %+v and %v, want %s", s, err, newest)
	}
}

func TestArchivedBackups(t *testing.T) {
	content := good(t, 10)
	all := listed(content, map[string]int{}, "3.db", "2.db", "1.db")
	all[0].bytes, all[1].archived, all[2].archived = int64(len(content)), "GLACIER", "GLACIER"
	s, err := chooseFrom(t.Context(), "here", slices.Clone(all), Query{Random: true})
	if err != nil || s.Object != "3.db" || !slices.Equal(s.Notes, []string{"the random selection skipped 2 archived files"}) {
		t.Errorf("got %+v, %v, want 3.db with a note on 2 archived files", s, err)
	}
	all[0].archived, all[1].archived = "GLACIER", ""
	if _, err := chooseFrom(t.Context(), "here", all, Query{}); err == nil || IsNone(err) || !strings.Contains(err.Error(), "3.db in here: it is archived: GLACIER") {
		t.Errorf("got %v, want an error that 3.db is archived", err)
	}
}

func TestARandomPickTakesTheNewestBackupIfItIsDamaged(t *testing.T) {
	all := []candidate{inMemory("etcd.db", "").candidate}
	for i := range 50 {
		all = append(all, aged(day, inMemory(fmt.Sprint(i, ".db"), "")).candidate)
	}
	if s, err := chooseFrom(t.Context(), "here", all, Query{Random: true}); err != nil || s.Object != "etcd.db" {
		t.Errorf("got %+v and %v, want etcd.db", s, err)
	}
}

func TestAnInterruptedChoiceIsAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := chooseFrom(ctx, "here", []candidate{inMemory("etcd.db", "").candidate}, Query{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}

func TestLeasesThenRevisionsThenDatesTellTheNewerBackup(t *testing.T) {
	at := func(revision int64, renewed *time.Time, b *backup) *backup {
		b.facts.Revision = revision
		b.facts.Renewed = renewed
		return b
	}
	ours := func(revision int64, renewed *time.Time) *backup {
		return at(revision, renewed, ofCluster("a.db", "m1"))
	}
	earlier := new(tonight.Add(-time.Hour))
	for name, c := range map[string]struct {
		rival, last *backup
		want        bool
	}{
		"later Leases after a restore":         {ours(1, &tonight), ours(2, earlier), true},
		"Leases in the future":                 {ours(1, new(time.Now().Add(day))), ours(2, earlier), false},
		"equal Leases":                         {ours(2, earlier), ours(1, earlier), true},
		"only the rival has Leases":            {ours(2, earlier), ours(1, nil), true},
		"only the last has Leases":             {ours(2, nil), ours(1, earlier), true},
		"another cluster":                      {at(2, &tonight, ofCluster("b.db", "n1")), ours(1, earlier), false},
		"equal revisions":                      {ofCluster("2020-06-09.db", "m1"), at(0, &tonight, ofCluster("2020-06-08.db", "m1")), true},
		"an older one was copied with damage":  {ofCluster("2020-06-09.db", "m1"), damagedBackup("2020-06-08.db"), true},
		"the newer one was copied with damage": {ofCluster("2020-06-08.db", "m1"), damagedBackup("2020-06-09.db"), false},
		"the damaged one was written later":    {aged(time.Hour, ofCluster("2020-06-09.db", "m1")), damagedBackup("2020-06-08.db"), false},
	} {
		if got := isNewerThan(t.Context(), c.rival, c.last); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestNamesAndTimesAreNotedOnlyIfTheyDisagree(t *testing.T) {
	for name, c := range map[string]struct {
		files []*backup
		want  int
	}{
		"a name of tonight":        {[]*backup{ofCluster("2020-06-10.db", "m1")}, 0},
		"a name of last week":      {[]*backup{ofCluster("2020-06-03.db", "m1")}, 1},
		"a name of next week":      {[]*backup{ofCluster("2020-06-17.db", "m1")}, 1},
		"no date after a date":     {[]*backup{ofCluster("latest.db", "m1"), ofCluster("2020-06-09.db", "m1")}, 0},
		"many copies with dates":   {append([]*backup{ofCluster("2020-06-10.db", "m1")}, slices.Repeat([]*backup{ofCluster("2020-06-09.db", "m1")}, maxRivals+1)...), 0},
		"a damaged earlier backup": {[]*backup{ofCluster("2020-06-10.db", "m1"), damagedBackup("2020-06-09.db")}, 0},
	} {
		folder := choiceOf(c.files...)
		folder.compareWithPrevious(t.Context(), folder.newest(t.Context(), c.files[0]))
		if got := len(folder.notes); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestOnlyAFailedBackupIsChosenBeforeAnOlderOne(t *testing.T) {
	running := inMemory("2.db.tmp", cutGzip)
	running.modified = time.Now()
	for name, c := range map[string]struct {
		newer []*backup
		want  string
	}{
		"an upload that runs":           {[]*backup{running}, "1.db"},
		"an upload that has stopped":    {[]*backup{inMemory("2.db.tmp", cutGzip)}, "2.db.tmp"},
		"a script in the series":        {[]*backup{inMemory("2.db", "#!/bin/sh\n")}, "1.db"},
		"a data directory's log":        {[]*backup{inMemory("b/member/wal/0.wal", cutGzip)}, "1.db"},
		"a data directory beside a log": {[]*backup{inMemory("b/member/snap/db", cutGzip), inMemory("b/backup.log", someText)}, "b/member/snap/db"},
	} {
		all := []candidate{aged(day, inMemory("1.db", encrypted)).candidate}
		for _, b := range c.newer {
			all = append(all, b.candidate)
		}
		s, err := chooseFrom(t.Context(), "here", all, Query{})
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Object; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
