package datedname

import (
	"slices"
	"testing"
	"time"
)

var (
	ran     = time.Date(2027, time.March, 1, 12, 30, 45, 0, time.UTC)
	earlier = time.Date(2026, time.December, 28, 3, 4, 5, 0, time.UTC)
)

func find(path string) Name { return Find(path, ran.Add(-2*time.Second), ran.Add(time.Second)) }

func TestANameIsWrittenForAnotherTime(t *testing.T) {
	for _, c := range []struct {
		path, want string
		resolution time.Duration
		sorts      bool
	}{
		{"etcd-2027-03-01.db", "etcd-2026-12-28.db", Day, true},
		{"2027-03-01-07.db", "2026-12-28-07.db", Day, true}, // the number of a host
		{"2027-03-01_12.db", "2026-12-28_03.db", time.Hour, true},
		{"m1-202703011230.db", "m1-202612280304.db", time.Minute, true},
		{"2027-03-01T12:30:45Z.gz", "2026-12-28T03:04:05Z.gz", time.Second, true},
		{"20270301-180045.db", "20261228-083405.db", time.Second, true}, // in India
		{"2027/03/01/etcd-123045.db", "2026/12/28/etcd-030405.db", time.Second, true},
		{"2027/03/etcd-20270301.db", "2026/12/etcd-20261228.db", Day, true},
		{"1803904245123.db", "1798427045123.db", time.Second, true},
		{"01_03_2027.db", "28_12_2026.db", Day, false},
		{"01-Mar-2027.tgz", "28-Dec-2026.tgz", Day, false},
		{"latest-1230.db", "latest-1230.db", 0, true},
		{"920270301.db", "920270301.db", 0, true},
	} {
		n := find(c.path)
		if got := n.At(earlier); got != c.want || n.Resolution() != c.resolution || n.SortsByTime() != c.sorts {
			t.Errorf("%s: got %q, %v, %v; want %q, %v, %v", c.path, got, n.Resolution(), n.SortsByTime(), c.want, c.resolution, c.sorts)
		}
	}
}

func TestOnlyDirectoriesWithATimeAreDated(t *testing.T) {
	got := find("daily/2027-03-01/m1/etcd.db").DirsAt(earlier)
	if want := []string{"daily/2026-12-28/", "daily/2026-12-28/m1/"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
