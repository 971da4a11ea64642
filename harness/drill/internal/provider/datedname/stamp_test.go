package datedname

import (
	"testing"
	"time"
)

func TestTheStampIsTheLastDateWithItsTime(t *testing.T) {
	now := time.Date(2027, time.March, 1, 3, 0, 0, 0, time.UTC)
	for path, want := range map[string][2]string{
		"m1-2027-03-01.tar.bz2":             {"2027-03-01", "2027-02-28"},
		"2027-03-01/etcd-20270301_0300.zip": {"20270301_0300", "20270228_0300"},
		"2027-03/01-March-2027-Mon.tgz":     {"01-March-2027", "28-February-2027"},
		"latest.tgz":                        {},
	} {
		n := Find(path, now, now)
		if got := [2]string{n.Stamp(), n.StampAt(now.Add(-Day))}; got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
