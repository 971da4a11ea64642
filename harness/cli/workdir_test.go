package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestAPlanTakesWorkdirAndPlaceholders(t *testing.T) {
	enterExample(t)
	for keys, want := range map[string]string{
		"workdir: /srv":               "--workdir /srv",
		"workdir: absent":             "line 10 (data-lost): ",
		`arg: "{backup}"`:             "--arg '{backup}'",
		`env: "A={survivor-address}"`: "{survivor-address} in --env has no value",
	} {
		if got := drillsOfPlan(t, strings.Replace(samplePlan, "rate: 60", keys, 1), ""); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", keys, got, want)
		}
	}
}

func TestOnlyADryRunGoesOnAfterAnObstacle(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
	t.Chdir("../../scenarios/testdata/teams")
	for flag, goesOn := range map[string]bool{"": false, "--dry-run": true} {
		s, code := withDisasters(t, "run data-lost --cluster ./flat-tls --runbook takes-a-path.sh --on db-1 "+flag)
		if code != exitBroke || len(s.options) > 0 || !strings.Contains(s.stderr.String(), "client-transport-security") {
			t.Errorf("%q: got exit %d and %s, want a refusal that names the section", flag, code, &s.stderr)
		}
		if got := strings.Contains(s.stdout.String(), "kv.yml:6"); got != goesOn {
			t.Errorf("%q: got %s, want a warning about line 6: %t", flag, &s.stdout, goesOn)
		}
	}
}
