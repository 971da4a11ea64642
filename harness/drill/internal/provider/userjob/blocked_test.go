package userjob

import (
	"slices"
	"testing"
)

func TestOnlyABackupThatProductionWouldHaveExcusesABlockedHost(t *testing.T) {
	ofFirst := []file{{host: "m1"}}
	for name, c := range map[string]struct {
		earlier []string
		saved   []file
		want    []string
	}{
		"nothing is saved":                  {nil, nil, []string{"m2"}},
		"another host has saved by itself":  {nil, ofFirst, nil},
		"another host saved once unblocked": {[]string{"m1"}, ofFirst, []string{"m1", "m2"}},
		"the host itself has saved":         {[]string{"m1"}, []file{{host: "m2"}}, []string{"m1"}},
		"the host is blocked again":         {[]string{"m2"}, nil, []string{"m2"}},
	} {
		seen := boundedRun{blockedOn: c.earlier}
		seen.addBlocked([]string{"m2"}, c.saved)
		if !slices.Equal(seen.blockedOn, c.want) {
			t.Errorf("%s: got %q, want %q", name, seen.blockedOn, c.want)
		}
	}
}
