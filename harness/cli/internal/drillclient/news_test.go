package drillclient

import (
	"strings"
	"testing"
)

func TestNewsAreWrappedBetweenWords(t *testing.T) {
	for line, want := range map[string]string{
		"short":                       "short",
		"  every member serves again": "  every member|    serves again",
		"/var/backups/etcd/latest.db": "/var/backups/etcd/la|    test.db",
	} {
		if got := strings.Join(wrap(line, minColumns), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
