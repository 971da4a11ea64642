package clusterimport

import (
	"strings"
	"testing"
)

func TestEditSettingsKeepsTheRest(t *testing.T) {
	for _, c := range []struct {
		name, text, keys string
		value            any
		want             string
	}{
		{"comments", "# top\na: old # why\nb: 1\n\nc: 2\n\n# end\n", "a", "new", "# top\na: new # why\nb: 1\n\nc: 2\n\n# end\n"},
		{"Windows", "\ufeffa: old\r\n", "a", "new", "a: new\r\n"},
		{"only comments", "# a: example\n", "a", "new", "# a: example\n\na: new\n"},
		{"empty host", "a:\nb: {}\n", "a.c.d", []string(nil), "a:\n  c:\n    d: []\nb: {}\n"},
		{"alias", "a: &x {c: old}\nb: *x\n", "a.c", "new", "a: {c: new}\nb: {c: old}\n"},
		{"removed key", "# top\na: 1\nb: 2\n", "a", "", "# top\nb: 2\n"},
		{"block list", "a: # why\n  - old\n", "a", []string{}, "a: [] # why\n"},
	} {
		got, err := editSettings(c.text, []settingEdit{{strings.Split(c.keys, "."), c.value}})
		if err != nil || got != c.want {
			t.Errorf("%s: got %q and %v, want %q", c.name, got, err, c.want)
		}
	}
}
