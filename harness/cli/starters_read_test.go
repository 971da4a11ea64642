package cli

import (
	"strings"
	"testing"
)

// starterForms are the two forms of restore.sh, each with the file that has its settings.
var starterForms = map[string]string{"full/runbooks/restore.sh": "full/runbooks/facts.bash", "single/restore.sh": "single/restore.sh"}

func writeStarterForms(t *testing.T, p *planApp, settings string) {
	t.Helper()
	p.call("init full --cluster systemd", exitHeld)
	p.call("runbook new data-lost --cluster systemd", exitHeld)
	writeInput(t, "single/restore.sh", p.stdout.String())
	for _, file := range starterForms {
		writeInput(t, file, strings.Replace(fileText(t, file), "# timeout=", settings+"\n# timeout=", 1))
	}
}

func TestDryRunReadsTheHooksOfAStarter(t *testing.T) {
	p := newPlanApp(t)
	writeStarterForms(t, p, "stop_clients() { on m1 etcdctl member lisst; }")
	for script := range starterForms {
		p.call("run data-lost --cluster systemd --dry-run --arg {backup} --runbook "+script, exitHeld, "lisst", "1 warning;")
	}
}
