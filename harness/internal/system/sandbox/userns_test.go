package sandbox

import (
	"testing"
	"testing/fstest"
)

func TestRemedyNamesUbuntusRestriction(t *testing.T) {
	for value, want := range map[string]string{
		"0\n": "",
		"1\n": "allow user namespaces (sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0)",
	} {
		got := remedy(fstest.MapFS{
			"kernel/unprivileged_userns_clone":             {Data: []byte("1\n")},
			"kernel/apparmor_restrict_unprivileged_userns": {Data: []byte(value)},
		})
		if got != want {
			t.Errorf("with the value %q: got %q, want %q", value, got, want)
		}
	}
}
