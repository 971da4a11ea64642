package snapshot

import (
	"bytes"
	"context"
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
	} {
		b := backup{candidate: candidate{name: name}}
		if b.readName(); !b.dated.IsZero() {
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
		t.Errorf("%+v, %v, opened %v", s, err, opened)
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
	if err != nil || s.Object != "3.db" || !slices.Equal(s.Notes, []string{"the random pick passed over 2 archived files"}) {
		t.Errorf("%+v, %v", s, err)
	}
	all[0].archived, all[1].archived = "GLACIER", ""
	if _, err := chooseFrom(t.Context(), "here", all, Query{}); err == nil || IsNone(err) || !strings.Contains(err.Error(), "3.db in here: it is archived: GLACIER") {
		t.Errorf("the newest is archived: %v", err)
	}
}
