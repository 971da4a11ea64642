package cli

import (
	"os"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/reports"
)

// planWithJob begins with a drill that may lose the backup job.
const planWithJob = `cluster: ./cluster
backups: ./backups
rto: 5m
disasters:
  quorum-lost: {runbook: runbooks/restore.sh, victim: m1, replacement: [none, prepared]}
  data-lost: {runbook: runbooks/restore.sh, complication: [backup-damaged]}
  quota-exceeded: {runbook: runbooks/restore.sh}
`

const firstDrillWithJob = "quorum-lost (m2 survives)"

// newAppWithJob returns a statusApp whose cluster has a backup job.
func newAppWithJob(t *testing.T) *statusApp {
	s := newStatusApp(t)
	writeInput(t, planfile.Name, planWithJob)
	writeInput(t, "cluster/all/etc/cron.d/backup", "0 * * * * root etcdctl snapshot save /backups/etcd.db\n")
	writeInput(t, "cluster/cluster.yaml", "backup-job: {cron: /etc/cron.d/backup, files: [/backups]}\n")
	return s
}

// drillsWithRetention runs a command, and returns the titles of its drills that test the retention.
func (s *statusApp) drillsWithRetention(line string) (titles []string) {
	s.t.Helper()
	s.change = func(r *reports.Report) {
		if !r.Batch.OmitsRetention {
			titles = append(titles, r.Batch.RetentionDrill)
		}
	}
	s.call(line, exitHeld)
	s.change = func(*reports.Report) {}
	return titles
}

func TestAPlanTestsTheRetentionInOneFixedDrill(t *testing.T) {
	s := newAppWithJob(t)
	const once = "[" + firstDrillWithJob + "]"
	for _, c := range []struct{ line, want string }{
		{"test data-lost", "[]"},
		{"test --shard 1/2", "[]"},
		{"test --pending", once},
		{"test --shard 2/2", once},
		{"test", once},
		{"test --victim m2 --replacement prepared", "[quorum-lost (m1 survives)]"},
	} {
		s.same(c.line, s.drillsWithRetention(c.line), c.want)
	}

	const run = "run data-lost --cluster ./cluster --runbook runbooks/restore.sh"
	s.same("the drills of run that test the retention", len(s.drillsWithRetention(run)), "1")
}

func TestStatusNeedsTheDrillThatTestsTheRetention(t *testing.T) {
	s := newAppWithJob(t)
	s.call("test", exitHeld)
	s.call("status", exitInconclusive, "5 of 5")

	s.edit("[none, prepared]", "[none]")
	s.call("status", exitInconclusive, "3 of 4", "data-lost: it now tests the backup job's retention")
	s.same("the drill with the retention", s.drillsWithRetention("test --pending"), "[data-lost]")
	s.call("status", exitInconclusive, "4 of 4")
}

func TestAPassWithoutTheRetentionDoesNotReplaceAFailureWithIt(t *testing.T) {
	s := newAppWithJob(t)
	s.call("test", exitHeld)
	s.change = func(r *reports.Report) { r.Batch.OmitsRetention, r.Verdict = false, harness.Violated }
	s.call("test quota-exceeded", exitViolated)

	s.change = func(r *reports.Report) { r.Batch.OmitsRetention = true } // as in CI, which has no earlier results
	s.call("test quota-exceeded", exitHeld)
	s.call("status", exitViolated, "4 of 5")

	s.same("the drills with the retention", len(s.drillsWithRetention("test quota-exceeded")), "1")
	s.call("status", exitInconclusive, "5 of 5")
	s.same("the drills with the retention after the pass", len(s.drillsWithRetention("test quota-exceeded")), "0")
}

func TestAReleasedPassHasTestedTheRetention(t *testing.T) {
	s := newAppWithJob(t)
	s.change = func(r *reports.Report) { r.Batch.RetentionDrill, r.Batch.OmitsRetention = "", false }
	s.call("test", exitHeld)
	s.call("status", exitInconclusive, "5 of 5")
}

func TestTheDryRunAllowsForTheBackupJob(t *testing.T) {
	s := newAppWithJob(t)
	s.call("test quota-exceeded --dry-run", exitHeld, "about 40 s")
	s.must(os.Remove("cluster/cluster.yaml"))
	s.call("test quota-exceeded --dry-run", exitHeld, "about 30 s")
}
