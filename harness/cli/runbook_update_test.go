package cli

import "testing"

func TestRunbookUpdateOfAReleasedPlan(t *testing.T) {
	dir := t.TempDir()
	unzipTo(t, "testdata/released/8eb1ec5-results.zip", dir)
	p := newPlanApp(t)
	t.Chdir(dir)
	released := fileText(t, "plan-starters/runbooks/restore.sh")

	p.call("runbook update", exitBroke, "requires runbooks and their cluster")
	p.call("runbook update absent.sh --cluster systemd", exitBroke, "no file or directory absent.sh")

	const plan = " --plan plan-starters/firedrill.yaml"
	p.call("runbook update"+plan, exitHeld, "created plan-starters/runbooks/facts.bash", "restore.sh.old")
	p.same("the backup", fileText(t, "plan-starters/runbooks/restore.sh.old"), released)
	p.call("runbook update"+plan, exitHeld, "up to date")
	p.call("test data-lost"+plan, exitHeld)
}
