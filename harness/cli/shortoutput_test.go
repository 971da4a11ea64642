package cli

import (
	"strings"
	"testing"
)

func TestThePlansDryRunFitsAScreen(t *testing.T) {
	const screenRows = 24
	p := newPlanApp(t)
	p.call("test --dry-run", exitHeld, "16 drills: dry run", "member-lost 6 runbooks/replace-member.sh", "reduces etcd's quota", "0 warnings", "disk-full")
	if got := p.stdout.String() + p.stderr.String(); strings.Count(got, "\n") > screenRows {
		t.Errorf("want at most %d lines, got:\n%s", screenRows, got)
	}

	writeInput(t, "runbooks/cluster.yaml", "auth: password\n") // all disasters share its warning
	writeInput(t, "runbooks/old.txt", "unused")
	p.edit("rto: 5m", "rto: 5m\nexclude: [runbooks/old.txt]")
	p.call("test --dry-run", exitHeld, "does not read runbooks/cluster.yaml", "1 warning;", "runbooks/restore.sh: not copied: old.txt")
	p.call("test data-lost --dry-run", exitHeld, "data-lost with backup-damaged")
}

func TestOnlyTheWholePlanListsOtherDisasters(t *testing.T) {
	s := newStatusApp(t)
	s.call("test", exitHeld, "disk-full NO RUNBOOK")
	for _, line := range []string{"test data-lost", "test --only quota-exceeded", "test data-lost --dry-run"} {
		s.call(line, exitHeld)
		s.same(line+" lists disk-full", strings.Contains(s.stdout.String()+s.stderr.String(), "disk-full"), "false")
	}
	s.call("test data-lost --json", exitHeld, `"without_runbook"`)
}

func TestInitEndsWithOneCommandThatWorks(t *testing.T) {
	p := newPlanApp(t)
	for _, line := range []string{"init example", "init own --cluster ./cluster"} {
		p.call(line, exitHeld)
		_, next, _ := strings.Cut(p.stderr.String(), "\n  firedrill ")
		p.same(line+": the lines from the first command on", strings.Count(next, "\n"), "1")
		next, _, _ = strings.Cut(next, "#")
		p.call(next, exitHeld)
	}
}

func TestRecordHasOneRowForAPassedDrill(t *testing.T) {
	s := newStatusApp(t)
	for _, runs := range []string{"1", "2"} {
		s.call("test quota-exceeded", exitHeld)
		s.expectRecord()
		unfolded, _, _ := strings.Cut(s.stdout.String(), "<details")
		s.same("the rows of quota-exceeded", strings.Count(unfolded, "quota-exceeded"), runs)
	}
}
