package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	etcdversion "go.etcd.io/etcd/api/v3/version"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// newReleasedImportApp is an app in the directory that `init --from` of 34ccbfc wrote. It has four starter runbooks, and the
// results of a cluster diff, a rehearsal and one drill. The output of that release's status lies next to it.
func newReleasedImportApp(t *testing.T) *planApp {
	released := releasedResults(t)
	p := newPlanApp(t)
	p.rejudge = drill.Rejudge
	p.clock = func() time.Time { return time.Date(2027, time.January, 3, 0, 0, 0, 0, time.UTC) }
	t.Chdir(filepath.Join(released, "results", "plan-imported"))

	run := filepath.Join(defaultRunsDir, "20270102-182942-member-lost-8849f726")
	if err := os.Rename(filepath.Join(released, "drills", "real-replacement"), run); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestReleasedPlanWithFourStartersGivesItsDrills(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedImportApp(t)
	if err := os.Mkdir("out", 0o700); err != nil { // the run directory of the app's drills
		t.Fatal(err)
	}
	p.editFile("cluster/cluster.yaml", "3.7.3", etcdversion.Version) // any other would be downloaded
	p.call("test", exitHeld)

	jobs := map[string]int{}
	for _, j := range p.jobs {
		runbook := filepath.Base(j.Options.RunbookName)
		jobs[runbook]++
		if jobs[runbook] > 1 {
			continue
		}
		if err := drill.Validate(j.Scenario, j.Options); err != nil {
			t.Errorf("%s: %v", runbook, err)
		}
	}
	p.same("the jobs of each runbook", jobs, "map[free-quota.sh:1 rebuild.sh:3 replace-member.sh:8 restore.sh:2]")
}

var storedRecoveryTime = regexp.MustCompile(`,\s*"recovery_time_ms": ?\d+`)

// The plan got its key `backups` after the drill. A drill of that release is current only with the same plan, so the test
// compares the drills without that key, and the other rows with it. That release has computed the checksums of a
// starter in another way, so its pass shows as changed, and has no recovery time.
func TestReleasedStatusKeepsItsKeysAndMetrics(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedImportApp(t)
	status := func(code int) (keys map[string]json.RawMessage, metrics string) {
		p.call("status --json --prometheus ../today.prom", code)
		if err := json.Unmarshal(p.stdout.Bytes(), &keys); err != nil {
			t.Fatal(err)
		}
		return keys, fileText(t, "../today.prom")
	}
	keys, metrics := status(exitViolated) // the sample backup is not of this cluster
	p.edit("backups: sample-backup.db", "# backups: s3://BUCKET/PREFIX")
	ofDrills, moreMetrics := status(exitInconclusive)
	keys["drills"] = ofDrills["drills"]

	namesDrill := func(text string) bool { return strings.Contains(text, "-lost") || strings.HasPrefix(text, "runbooks/") }
	expectTexts(t, string(keys["drills"]), `"state":"changed since"`)
	stored := storedRecoveryTime.ReplaceAll(readStored(t, "../status.json"), nil)
	expectKeptOf(t, "status.json", stored, keys, namesDrill)
	for line := range strings.Lines(fileText(t, "../status.prom")) {
		series, _, isSample := strings.Cut(line, "} ") // each has the label "plan"
		if isSample && !strings.HasPrefix(series, "firedrill_status_drill_recovery_seconds") && !strings.Contains(metrics+moreMetrics, series+"} ") {
			t.Errorf("the series %s} is missing", series)
		}
	}
}

func TestReleasedResultsKeepTheirStatusWithASalt(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedImportApp(t)
	p.edit("backups: sample-backup.db", "# salt: random")
	p.call("status", exitInconclusive)
	want := p.stdout.String()

	p.edit("# salt:", "salt:")
	p.call("status", exitInconclusive)
	p.same("the status", p.stdout.String(), want)
}
