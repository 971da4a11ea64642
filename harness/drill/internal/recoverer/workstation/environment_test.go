package workstation

import (
	"os/exec"
	"strings"
	"testing"
)

func TestVariablesReachAShellUnchanged(t *testing.T) {
	const value = "it's \"$(id)\" `id` \\ =\nnext line"
	script := exports([]string{"A=first", "EMPTY=", "A=" + value}) + `printf '%s|%s' "$(printenv A)" "${EMPTY-unset}"`
	got, err := exec.CommandContext(t.Context(), "sh", "-c", script).Output()
	if want := value + "|"; err != nil || string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestWrongVariablesAreRefusedWithoutTheirValues(t *testing.T) {
	for pair, want := range map[string]string{
		"hunter22":              "entry 2 is not NAME=VALUE",
		"=hunter22":             `"" is not the name`,
		"A-B=hunter22":          `"A-B" is not the name`,
		"BASH_ENV=hunter22":     "sets BASH_ENV itself",
		"FIREDRILL_BY=hunter22": "sets FIREDRILL_BY itself",
		"A=hunter22\x00":        "NUL",
	} {
		err := checkEnvironment([]string{"sound=", pair})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("%q: got %v, want an error with %q and without the value", pair, err, want)
		}
	}
}
