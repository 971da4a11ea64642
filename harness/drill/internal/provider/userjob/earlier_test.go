package userjob

import (
	"testing"
	"time"
)

func TestANameOfTodayBecomesOneOfTheDayBefore(t *testing.T) {
	now := time.Date(2027, time.March, 1, 12, 0, 0, 0, time.UTC)
	for name, want := range map[string]string{
		"/etcd-2027-03-01.db":        "/etcd-2027-02-28.db",
		"/20270301/etcd-20270301.db": "/20270228/etcd-20270228.db",
		"/2027/03/01/etcd.db":        "/2027/02/28/etcd.db",
		"/01-Mar-2027.tgz":           "/28-Feb-2027.tgz",
		"/etcd-2027-03-02.db":        "/etcd-2027-03-01.db", // it is that day in the east
		"/latest.db":                 "",
	} {
		if got := dayBefore(name, now); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
