package recoverer

import "testing"

func TestErrorInSkipsTextAfterTheError(t *testing.T) {
	for printed, want := range map[string]string{
		" \n":                  "",
		"opening\nno leader\n": "no leader",
		"Error: unknown flag: --x\nUsage:\n  etcdctl [flags]\n": "Error: unknown flag: --x",
		"opening\nthese are missing:\n  a.db\n":                 "these are missing:\na.db",
	} {
		if got := errorIn(printed); got != want {
			t.Errorf("errorIn(%q) = %q, want %q", printed, got, want)
		}
	}
}
