package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// newReleasedPlanApp is an app in the directory that init of 8eb1ec5 wrote. Its plan has objectives and three starter runbooks.
func newReleasedPlanApp(t *testing.T) *planApp {
	dir := filepath.Join(releasedResults(t), "results", "plan-starters")
	p := newPlanApp(t)
	t.Chdir(dir)
	if err := os.Mkdir("out", 0o700); err != nil { // the run directory of the app's drills
		t.Fatal(err)
	}
	return p
}

func TestReleasedPlanWithStartersGivesItsDrills(t *testing.T) {
	p := newReleasedPlanApp(t)
	p.call("test", exitHeld)

	var got []string
	for _, j := range p.jobs {
		o := j.Options
		if err := drill.Validate(j.Scenario, o); err != nil {
			t.Errorf("%s: %v", j.Scenario.Name, err)
		}
		p.same("the RTO, strict, the accepted hazards and the input", []any{rtoOf(j), o.Strict, o.AcceptedHazards, o.Runbook.Input}, "[5m0s true [lease-terms-kept] [yes]]")
		got = append(got, fmt.Sprintf("%s of %v: %s %v, twice %t, complication %q", j.Scenario.Name, o.Victims, o.RunbookName, o.Runbook.Args, o.Twice, o.Complication))
	}
	want := []string{
		`data-lost of [m1 m2 m3]: runbooks/restore.sh [{backup}], twice true, complication ""`,
		`data-lost of [m1 m2 m3]: runbooks/restore.sh [{backup}], twice false, complication "backup-damaged"`,
		`quorum-lost of [m2 m3]: runbooks/rebuild.sh [m1], twice false, complication ""`,
		`quorum-lost of [m1 m3]: runbooks/rebuild.sh [m2], twice false, complication ""`,
		`quorum-lost of [m1 m2]: runbooks/rebuild.sh [m3], twice false, complication ""`,
		`member-lost of [m1]: runbooks/replace-member.sh [m1], twice false, complication ""`,
		`member-lost of [m2]: runbooks/replace-member.sh [m2], twice false, complication ""`,
		`member-lost of [m3]: runbooks/replace-member.sh [m3], twice false, complication ""`,
		`member-corrupt of [m1]: runbooks/replace-member.sh [m1], twice false, complication ""`,
		`member-corrupt of [m2]: runbooks/replace-member.sh [m2], twice false, complication ""`,
		`member-corrupt of [m3]: runbooks/replace-member.sh [m3], twice false, complication ""`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("drills (- want, + got):\n%s", diff)
	}
}

func TestReleasedPlanGivesItsObjectivesToEachCommand(t *testing.T) {
	p := newReleasedPlanApp(t)
	p.call("policy --dry-run", exitHeld, "targets.rto 5m targets.rpo 25h", "interval 24h", "sizes 32", "runbook.disaster data-lost", "runbooks/restore.sh")

	p.call("rehearse", exitHeld)
	r := p.rehearsal
	p.same("the rehearsal's backup and limits", []any{r.Snapshot, r.RTO, r.MaxAge}, "[sample-backup.db 5m0s 25h0m0s]")

	p.call("gameday member-lost --plan firedrill.yaml --victim m2", exitHeld)
	team, comparison := p.jobs[0], p.jobs[1]
	p.same("the team's cluster and limits", []any{team.Options.Cluster, team.Options.Strict, rtoOf(team)}, "[./cluster true 5m0s]")
	p.same("the comparison", []any{comparison.Options.RunbookName, comparison.Options.Runbook.Args}, "[runbooks/replace-member.sh [m2]]")
}

func TestOnlyTheExamplesEtcdStandsForTheBuiltInOne(t *testing.T) {
	p := newReleasedPlanApp(t)
	p.call("test data-lost", exitHeld)
	p.same("the etcd of the released example", p.hosts.Etcd.Version, embedded.Version)

	expectEditToCount := func(p *planApp, version string) {
		p.editFile("cluster/cluster.yaml", "etcd-version: "+version, "etcd-version: 3.7.0")
		release, err := planfile.ReleaseOfNodes("./cluster", nil)
		p.same("the release after an edit", []any{release, err}, "[3.7.0 <nil>]")
	}
	expectEditToCount(p, "3.7.3")
	expectEditToCount(newPlanApp(t), embedded.Version)
}
