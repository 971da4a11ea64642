package backupfiles

import "testing"

func TestALinkOutsideFollowsItsFileOrDirectory(t *testing.T) {
	moves := []Move{{From: "2027/03-01/s.db", To: "2027/02-28/s.db"}, {From: "2027/03-02/s.db", To: "2027/03-01/s.db"}}
	for target, want := range map[string]string{
		"daily/2027/03-02/s.db":    "daily/2027/03-01/s.db",
		"/srv/b/daily/2027/03-01/": "/srv/b/daily/2027/02-28",
		"daily/2027":               "",
		"other/2027/03-02/s.db":    "",
	} {
		if got := movedTarget("/srv/b/latest", target, "/srv/b/daily", moves); got != want {
			t.Errorf("%s: got %q, want %q", target, got, want)
		}
	}
}
