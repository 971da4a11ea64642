package scope

import (
	"testing"
)

func TestATypoIsOneWrongLetterOrASwap(t *testing.T) {
	for name, c := range map[string]struct {
		typed, right string
		want         bool
	}{
		"a swap":                         {"ectd", "etcd", true},
		"a swap and another letter":      {"cohxwn", "chown", false},
		"an omission":                    {"etd", "etcd", true},
		"a wrong letter":                 {"chawn", "chown", true},
		"a program of its own":           {"kubectx", "kubectl", false},
		"a very short name":              {"sh", "ssh", false},
		"a wrong letter in a short name": {"etcx", "etcd", false},
		"another digit":                  {"node-4", "node-1", false},
		"a letter moved right":           {"cxhwn", "chown", false},
		"two letters for one":            {"chaawn", "chown", false},
		"one letter for two":             {"chxn", "chown", false},
		"two wrong letters":              {"coxwn", "chown", false},
	} {
		if got := misspells(c.typed, []string{c.right}); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
