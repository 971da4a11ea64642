package reports

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestDifferingVersionsAreReported(t *testing.T) {
	ran := func(versions ...string) (views []harness.MemberView) {
		for i, v := range versions {
			view := harness.MemberView{Host: harness.HostName(i + 1), Version: v}
			if v == "" {
				view.Error = "timed out"
			}
			views = append(views, view)
		}
		return views
	}
	for _, c := range []struct {
		before, after []harness.MemberView
		want          string
		differ        bool
	}{
		{ran("3.6.17", "3.6.17"), ran("3.6.17", ""), "3.6.17", false},
		{nil, ran("3.6.17"), "3.6.17", false},
		{ran("3.6.17", "3.5.36", "3.6.17"), ran("3.6.17", "3.5.36", "3.6.17"), "3.5.36 on m2, 3.6.17 on m1 and m3", true},
		{ran("3.6.17", "3.5.36"), ran("", ""), "3.5.36 on m2, 3.6.17 on m1", true},
		{ran("3.6.17", "3.5.36"), ran("3.6.17", "", "3.6.17"), "3.5.36 on m2, 3.6.17 on m1 and m3", true},
		{nil, ran("3.6.17", "3.5.36"), "3.5.36 on m2, 3.6.17 on m1", true},
		{ran("3.6.17", "3.6.17"), ran("3.7.4", "3.6.17"), "3.6.17, later 3.6.17 on m2, 3.7.4 on m1", true},
		{ran("3.6.17", "3.6.17"), ran("3.7.4", "3.7.4"), "3.6.17, later 3.7.4", true},
	} {
		r := Report{EtcdVersion: "3.6.17"}
		r.versions(c.before, c.after)
		if got := r.Etcd(); got != c.want || (len(r.VersionsBefore)+len(r.VersionsAfter) > 0) != c.differ {
			t.Errorf("%v, then %v: %q with %v and %v", c.before, c.after, got, r.VersionsBefore, r.VersionsAfter)
		}
	}
}
