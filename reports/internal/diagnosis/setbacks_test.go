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

// restarted returns a game day on which a player restarts etcd on m1 after a minute, and the command fails.
func restarted(data harness.DataOrigin) *harness.Evidence {
	const restart = "systemctl restart etcd"
	at := time.Minute
	return &harness.Evidence{
		Hosts: []string{"m1"}, BornHosts: []string{"m1"},
		Marks: map[harness.Mark]time.Duration{harness.ProcedureBegan: time.Second},
		GameDay: &harness.GameDayRecord{
			Ended: harness.Deed{At: time.Hour}, Checkpoints: []harness.Checkpoint{{From: time.Second, To: time.Hour}},
		},
		Steps: []harness.StepRecord{{
			Number: 1, By: "ann", Host: "m1", Kind: harness.StepCommand, Command: restart, At: at, Took: 2 * time.Minute,
			Outcome: harness.StepFailed, Output: harness.Output{ExitCode: 1},
		}},
		Calls:  []harness.StepCall{{Step: 1, Host: "m1", Program: "systemctl", Text: restart, Action: harness.ActionRestart}},
		Starts: []harness.HostStart{{Host: "m1", At: at + time.Second, EtcdStart: &harness.EtcdStart{Data: data}}},
	}
}

func TestARestartIsASetbackOnlyAfterAChange(t *testing.T) {
	exits := []harness.HostExit{{Host: "m1", At: time.Minute + 2*time.Second}}
	stop := []harness.HostExit{{Host: "m1", At: time.Minute + time.Millisecond, Asked: true}}
	edit := func(host string) []harness.StepEffect {
		return []harness.StepEffect{{Host: host, At: time.Minute - time.Second, Object: harness.ObjectConfiguration, Change: harness.ChangeModified}}
	}
	ownFiles := []harness.StepEffect{{Step: 1, Host: "m1", At: 3 * time.Minute, Object: harness.ObjectData, Change: harness.ChangeCreated}}

	for name, c := range map[string]struct {
		data     harness.DataOrigin
		exits    []harness.HostExit
		effects  []harness.StepEffect
		setbacks int
	}{
		"etcd exits as before":           {harness.OwnData, exits, nil, 0},
		"etcd waits for quorum again":    {harness.OwnData, stop, nil, 0},
		"an empty member is turned away": {harness.NoData, exits, ownFiles, 0},
		"a different host was edited":    {harness.OwnData, exits, edit("m2"), 0},
		"etcd exits after an edit":       {harness.OwnData, exits, edit("m1"), 1},
		"etcd exits after a restore":     {harness.OtherData, exits, nil, 1},
	} {
		t.Run(name, func(t *testing.T) {
			ev := restarted(c.data)
			ev.Exits = c.exits
			ev.Effects = c.effects
			NewWithT(t).Expect(Setbacks(ev, nil, nil, nil)).To(HaveLen(c.setbacks))
		})
	}
}

func TestARestartThatServesAnEmptyClusterIsASetback(t *testing.T) {
	ev := restarted(harness.NoData)
	ev.GameDay.Checkpoints[0].Members = []harness.MemberView{{Host: "m1", Serves: true}}
	ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: 10 * time.Minute, EtcdStart: &harness.EtcdStart{Data: harness.OtherData}})
	NewWithT(t).Expect(Setbacks(ev, nil, nil, nil)).To(ContainElement(HaveField("Kind", KindRework)))
}

func TestAFailedCommandThatChangedNothingIsNoSetback(t *testing.T) {
	for _, action := range []harness.CallAction{harness.ActionRemove, harness.ActionStop, harness.ActionChange} {
		ev := restarted(harness.OwnData)
		ev.Starts = nil
		ev.Calls[0].Action = action
		NewWithT(t).Expect(Setbacks(ev, nil, nil, nil)).To(BeEmpty(), "%s", action)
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

func TestAFailedScriptIsASetbackOnlyIfItChangedSomething(t *testing.T) {
	g := NewWithT(t)
	g.Expect(Setbacks(failedScript(), nil, nil, nil)).To(BeEmpty())

	edits := failedScript()
	edits.Effects = []harness.StepEffect{{Step: 2, Host: "m1", At: time.Minute, Object: harness.ObjectConfiguration}}
	g.Expect(Setbacks(edits, nil, nil, nil)).To(HaveLen(1))

	stopsEtcd := failedScript()
	stopsEtcd.Exits = []harness.HostExit{{Host: "m1", At: time.Minute, Asked: true}}
	g.Expect(Setbacks(stopsEtcd, nil, nil, nil)).To(HaveLen(1))
}

func TestAStartBeforeTheFirstCommandIsNoAttempt(t *testing.T) {
	ev := failedScript()
	for _, at := range []time.Duration{4 * time.Second, 2 * time.Minute} {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: at, EtcdStart: &harness.EtcdStart{}})
	}
	NewWithT(t).Expect(newDrill(ev, nil, nil).attempts()).To(HaveExactElements(HaveField("At", 2*time.Minute)))
}
