package diagnosis

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func TestSetbacksUseOnlyDiagnosesOfTheTable(t *testing.T) {
	known := lists.Map(table, func(r row) string { return r.id })
	for _, ids := range []string{ofExit, ofSilence, ofAnyCommand, ofRestore, ofMemberChange, manyReasons} {
		NewWithT(t).Expect(strings.Fields(ids)).To(HaveEach(BeElementOf(known)))
	}
}

// Each recorded runbook stands for a team that made the same mistake. No promise counts as violated, so a setback must follow
// from the course of the recovery.
func TestRecordedMistakesAreSetbacksWithoutAVerdict(t *testing.T) {
	g := NewWithT(t)
	paths, _ := filepath.Glob("testdata/*.json.gz")
	var got strings.Builder
	for _, path := range paths {
		ev := read(g, path).Evidence
		end := ev.Marks[harness.Collected]
		ev.GameDay = &harness.GameDayRecord{Ended: harness.Deed{At: end}, Checkpoints: []harness.Checkpoint{{
			From: ev.Marks[harness.ProcedureEnded], To: end,
			Members: ev.After, Site: ev.Site, Peerings: ev.Peerings, FlawedCertificates: ev.FlawedCertificates,
		}}}
		fmt.Fprintln(&got, filepath.Base(path))
		for _, s := range Setbacks(ev, nil, nil, nil) {
			if calls := newDrill(ev, nil, nil).callsOf(s.Step, s.Host); calls != nil {
				g.Expect(calls[0].step.At).To(BeNumerically("<=", s.From), "%s: %q began after its setback", path, s.Command)
			}
			fmt.Fprintf(&got, "  %s [%s] %.40q: %.80q\n", s.Kind, s.ID, s.Command, s.Text)
		}
	}
	if *update {
		g.Expect(os.WriteFile("testdata/setbacks.txt", []byte(got.String()), 0o644)).To(Succeed())
	}
	want, err := os.ReadFile("testdata/setbacks.txt")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got.String()).To(Equal(string(want)))
}

func TestOnlyACommandThatShouldReturnCanHang(t *testing.T) {
	const save = "etcdctl snapshot save x.db"
	for name, c := range map[string]struct {
		command, program string
		took             time.Duration
		outcome          harness.StepOutcome
		want             int
	}{
		"interrupted late":   {save, "etcdctl", 3 * time.Minute, harness.StepFailed, 1},
		"running at the end": {save, "etcdctl", time.Hour, harness.StepSucceeded, 1},
		"interrupted soon":   {save, "etcdctl", 5 * time.Second, harness.StepFailed, 0},
		"slow":               {save, "etcdctl", 3 * time.Minute, harness.StepSucceeded, 0},
		"a monitor":          {"watch etcdctl member list", "etcdctl", time.Hour, harness.StepFailed, 0},
		"a log":              {"journalctl -f", "journalctl", time.Hour, harness.StepFailed, 0},
	} {
		step := harness.StepRecord{Number: 1, By: "ann", Kind: harness.StepCommand, Command: c.command, At: time.Minute, Took: c.took, Outcome: c.outcome}
		step.Output.ExitCode = exitInterrupted
		ev := &harness.Evidence{
			Marks:   map[harness.Mark]time.Duration{harness.ProcedureBegan: time.Second},
			GameDay: &harness.GameDayRecord{Ended: harness.Deed{At: time.Hour}},
			Steps:   []harness.StepRecord{step},
			Calls:   []harness.StepCall{{Step: 1, Program: c.program, Text: c.command}},
		}
		NewWithT(t).Expect(Setbacks(ev, nil, nil, nil)).To(HaveLen(c.want), name)
	}
}

// failedScript returns a game day on which a script fails after a minute, and so does one of its commands.
func failedScript() *harness.Evidence {
	script := harness.StepRecord{
		Number: 1, By: "ann", Kind: harness.StepCommand, Command: "./restore.sh", At: time.Minute, Took: time.Second,
		Outcome: harness.StepFailed, Output: harness.Output{ExitCode: 1},
	}
	inner := script
	inner.Number = 2
	inner.Host = "m1"
	inner.Command = "probe"
	inner.Took /= 2
	return &harness.Evidence{
		Marks:   map[harness.Mark]time.Duration{harness.ProcedureBegan: time.Second},
		GameDay: &harness.GameDayRecord{Ended: harness.Deed{At: time.Hour}},
		Steps:   []harness.StepRecord{script, inner},
		Calls:   []harness.StepCall{{Step: 1, Program: "restore.sh", Text: script.Command}, {Step: 2, Host: "m1", Program: "probe", Text: "probe"}},
	}
}

func TestAFailedScriptIsASetbackOnlyIfItAttemptsARepair(t *testing.T) {
	g := NewWithT(t)
	g.Expect(Setbacks(failedScript(), nil, nil, nil)).To(BeEmpty())

	edits := failedScript()
	edits.Effects = []harness.StepEffect{{Step: 2, Host: "m1", At: time.Minute, Object: harness.ObjectConfiguration}}
	g.Expect(Setbacks(edits, nil, nil, nil)).To(HaveLen(1))

	cannotStop := failedScript()
	cannotStop.Calls[1].Action = harness.ActionStop
	g.Expect(Setbacks(cannotStop, nil, nil, nil)).To(HaveLen(1))
}

func TestAStartBeforeTheFirstCommandIsNoAttempt(t *testing.T) {
	ev := failedScript()
	for _, at := range []time.Duration{4 * time.Second, 2 * time.Minute} {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: at, EtcdStart: &harness.EtcdStart{}})
	}
	NewWithT(t).Expect(newDrill(ev, nil, nil).attempts()).To(HaveExactElements(HaveField("At", 2*time.Minute)))
}
