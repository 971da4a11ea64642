package faultkind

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
		got := withNext(c.host, hosts)
		if slices.Sort(got); strings.Join(got, " ") != c.want {
			t.Errorf("%s of %s: %v, want %s", c.host, c.hosts, got, c.want)
		}
	}
}
