package cli

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestReadyNeedsASweepOfOneVersion(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, sizes: [1MiB]")
	s.report = func(int, *reports.Report) error {
		writeInput(t, "runbooks/restore.conf", "owner=other\n")
		return nil
	}
	s.call("policy", exitBroke, "the runbook's other files is different", "resumes the sweep")
	writeInput(t, "runbooks/restore.conf", "owner=etcd\n")
	s.call("status", exitInconclusive, "1 of 1", "restore time never run")
}

func TestReadyNeedsASweepWithReliableTimes(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, sizes: [1MiB]")
	s.report = func(_ int, r *reports.Report) error {
		r.Unfit = []string{"the machine was busy"}
		r.Backups[0].Upload = (2 * time.Hour).Milliseconds()
		return nil
	}
	s.call("policy", exitInconclusive)
	s.call("status", exitInconclusive, "restore time inconclusive")
	s.edit("rpo: 25h", "rpo: 27h")
	s.call("policy --out firedrill-runs/relaxed", exitInconclusive)
	s.call("status", exitInconclusive, "restore time inconclusive", "too few runs")
}

func TestReadyWithEmptyDirectories(t *testing.T) {
	s := newReadyApp(t)
	s.must(os.Mkdir("cluster/m1/uploads", 0o755))
	s.call("status", exitHeld)

	writeInput(t, "runbooks/restore.conf", "ssh m1 touch /uploads/x\n")
	s.call("test", exitHeld)
	s.call("status", exitHeld)
	s.must(os.Remove("cluster/m1/uploads"))
	s.call("status", exitInconclusive, "data-lost: cluster/m1/uploads")
}

func TestStatusComparesARunbookBehindALink(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, planfile.Name, smallPlan+"  quota-exceeded: {runbook: runbooks/free.sh}\n")
	writeInput(t, "runbooks/free.sh", "true\n")
	writeInput(t, "runbooks/restore.conf", "./compact\n")
	s.must(os.Symlink("free.sh", "runbooks/compact"))
	s.call("test", exitHeld)
	writeInput(t, "runbooks/free.sh", "false\n")
	s.call("status", exitInconclusive, "data-lost: runbooks/compact")
}

func TestStatusKeepsStartersIndependent(t *testing.T) {
	s := newStatusApp(t)
	for _, cluster := range layout.Builtins {
		s.call("init "+cluster+"-plan --cluster "+cluster, exitHeld)
		for _, name := range []string{"facts.bash", "restore.sh"} {
			file := cluster + "-plan/runbooks/" + name
			writeInput(t, file, fileText(t, file)+`stop_clients() { on "$1" systemctl stop ours; }`)
		}
		s.must(os.Remove(cluster + "-plan/runbooks/rebuild.sh"))
		s.call("runbook new quorum-lost "+cluster+"-plan/runbooks/rebuild.sh --cluster "+cluster, exitHeld)

		plan, err := s.statusPlan(cluster + "-plan/" + planfile.Name)
		s.must(err)
		for _, d := range plan.Drills {
			for name := range d.Batch.Files {
				if strings.HasPrefix(name, "runbooks/") && strings.HasSuffix(name, ".sh") && !strings.HasSuffix(d.Inputs.Runbook, name) {
					t.Errorf("%s depends on %s, want no other script", d.Inputs.Runbook, name)
				}
			}
		}
	}
}

func TestStatusComparesWhatStartersShare(t *testing.T) {
	s := newStatusApp(t)
	t.Chdir(t.TempDir())
	s.call("init", exitHeld)
	s.call("test quota-exceeded", exitHeld)
	s.call("status", exitInconclusive, "PROVEN: 1 of")

	for _, file := range []string{"runbooks/facts.bash", "runbooks/lib/host/main.bash"} {
		original := fileText(t, file)
		writeInput(t, file, original+"./rebuild.sh\n")
		s.call("status", exitInconclusive, "PROVEN: 0 of", file, "runbooks/rebuild.sh")
		writeInput(t, file, original)
	}
}

func TestRecordKeepsFailedRepetitionsOpen(t *testing.T) {
	s := newReadyApp(t)
	s.change = func(r *reports.Report) {
		if r.Batch.Drill < 3 {
			r.Verdict = harness.Violated
		}
	}
	s.call("test --repeat 3", exitViolated)
	s.expectRecord("NOT READY", "Open 2")
}

func TestNothingPendingWritesTheReportFiles(t *testing.T) {
	s := newReadyApp(t)
	const line = "test --pending --report r.json --junit r.xml --html r.html --markdown r.md"
	s.call("test --report r.json", exitHeld)
	older := fileText(t, "r.json")
	s.call(line+" --dry-run", exitHeld)
	s.same("the report after a dry run", fileText(t, "r.json"), older)

	s.call(line, exitHeld, "no drill is pending")
	s.same("the report", fileText(t, "r.json"), "")
	expectTexts(t, fileText(t, "r.xml"), `tests="0"`)
	expectTexts(t, fileText(t, "r.html"), "0 fire drills")
	expectTexts(t, fileText(t, "r.md"), "0 fire drills")
}
