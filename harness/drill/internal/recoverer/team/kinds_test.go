package team

import (
	"slices"
	"strings"
	"testing"
)

func TestWithNext(t *testing.T) {
	for _, c := range []struct{ host, hosts, want string }{
		{"m2", "m1 m2 m4 m5 m6", "m2 m4"},
		{"m5", "m1 m2 m3 m4 m5", "m1 m5"},
		{"m1", "m1", "m1"},
	} {
		hosts := strings.Fields(c.hosts)
		got, err := withNext(c.host, hosts).Select(hosts, "")
		if slices.Sort(got); err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s of %s: %v, %v, want %s", c.host, c.hosts, got, err, c.want)
		}
	}
}
