package reports_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// runbookEvidence is the evidence of a completed runbook on real hosts, without steps.
func runbookEvidence() *harness.Evidence {
	ev := emptyEvidence()
	ev.Marks = map[harness.Mark]time.Duration{harness.ProcedureBegan: ms(100)}
	ev.Procedure.Completed = true
	ev.RunbookFile.Path = "ops/run.sh"
	ev.Site = []harness.SiteHost{{Host: "m1", Names: "db-1"}, {Host: "m2", Names: "db-2"}}
	return ev
}

// addStep adds a command that begins after the last one, and takes 5 ms.
func addStep(ev *harness.Evidence, place, host, command string, code int) *harness.StepRecord {
	n, outcome := len(ev.Steps)+1, harness.StepSucceeded
	if code != 0 {
		outcome = harness.StepFailed
	}
	ev.Steps = append(ev.Steps, harness.StepRecord{
		Number: n, By: "run.sh", Kind: harness.StepCommand, Outcome: outcome, Place: place, Host: host, Command: command,
		Output: harness.Output{ExitCode: code}, At: ms(100) + time.Duration(n)*ms(10), Took: ms(5),
	})
	return &ev.Steps[n-1]
}

func violatedBy(ev *harness.Evidence) reports.Report {
	return reports.New(ev, []harness.Finding{{Kind: harness.Promise, Check: "members-are", Verdict: harness.Violated}}, nil, reports.Timings{})
}

func TestExpectedFailuresDoNotHideTheFirstFailedChange(t *testing.T) {
	g := NewWithT(t)
	ev := runbookEvidence()
	first := func() *reports.FailedChange { return violatedBy(ev).Facts.FailedChange }
	ev.Power = []harness.PowerRecord{{Host: "m2", At: ms(1), On: true}}
	ev.Gone = map[string]time.Duration{"m2": ms(50)}
	addStep(ev, "run.sh:1", "m2", "systemctl stop etcd", 255)
	g.Expect(first()).To(HaveField("Line", 1), "only a dead host")

	addStep(ev, "run.sh:2", "m1", "rm /tmp/old", 1)
	ev.IgnoredPlaces = []string{"run.sh:2"}
	addStep(ev, "run.sh:3", "m1", "etcdctl member add m3", 1)
	addStep(ev, "run.sh:3", "m1", "etcdctl member add m3", 0)
	g.Expect(first()).To(And(HaveField("Line", 2), HaveField("Ignored", true)), "an ignored failure, and a repeated one")

	s := addStep(ev, "run.sh:4", "m1", `etcdctl member remove "$id"`, 1)
	s.Expanded, s.Output.Stderr = "etcdctl member remove 5a", "Error: member not found\nUsage: etcdctl\n"
	addStep(ev, "run.sh:4", "m1", `etcdctl member remove "$id"`, 0).Expanded = "etcdctl member remove 5b"
	addStep(ev, "run.sh:5", "m1", "etcdctl member promote 5c", 1)
	g.Expect(first()).To(Equal(&reports.FailedChange{
		Step: 5, Place: "run.sh:4", File: "ops/run.sh", Line: 4, Host: "db-1", Command: "etcdctl member remove 5a", ExitCode: 1, Output: "Error: member not found",
	}))

	ev.FailedLines = []harness.FailedLine{
		{Place: "run.sh:7", Command: "ssh db-2 systemctl stop etcd", ExitCode: 255, At: ms(100)},
		{Place: "run.sh:8", Command: "grep -q x list", ExitCode: 1, At: ms(101), Looks: true},
		{Place: "run.sh:9", Command: `cp "$f" .`, Expanded: "cp a.db .", ExitCode: 1, At: ms(102)},
	}
	g.Expect(first()).To(HaveField("Command", "cp a.db ."), "an earlier failure on the workstation")
}

func TestFactsLeaveOutTheStopAndItsCleanUp(t *testing.T) {
	ev := runbookEvidence()
	addStep(ev, "run.sh:4", "m1", "etcdutl snapshot restore a.db", 1)
	addStep(ev, "run.sh:2", "m1", "rm /tmp/lock", 1)
	ev.Procedure = harness.ProcedureRecord{Failed: "it failed", Failure: &harness.StepFailure{Place: "run.sh:4", Step: 1, Host: "m1", Command: ev.Steps[0].Command, ExitCode: 1}}
	r := violatedBy(ev)
	NewWithT(t).Expect(r).To(And(HaveField("StoppedAt.Place", "run.sh:4"), HaveField("Facts", BeNil())))
}

func TestAMemberThatIsDownHasItsLastChange(t *testing.T) {
	g := NewWithT(t)
	ev := runbookEvidence()
	ev.Down = []harness.DownMember{{Host: "m1", LastWords: "invalid database", SinceDisaster: true}}
	down := func() reports.Down { return violatedBy(ev).Facts.Down[0] }
	effect := func(place, host string, object harness.EffectObject, name string, change harness.EffectChange, added ...string) {
		step := addStep(ev, place, host, "a command", 0).Number
		ev.Effects = append(ev.Effects, harness.StepEffect{Step: step, Host: host, Object: object, Name: name, Change: change, Added: added})
	}
	g.Expect(down()).To(Equal(reports.Down{Host: "db-1", Program: "etcd", LastWords: "invalid database", SinceDisaster: true}))
	g.Expect(reports.New(ev, nil, nil, reports.Timings{}).Facts).To(Equal(violatedBy(ev).Facts), "the drill is inconclusive")
	held := []harness.Finding{{Kind: harness.Promise, Verdict: harness.Held}}
	g.Expect(reports.New(ev, held, nil, reports.Timings{}).Facts).To(BeNil(), "the drill held")

	effect("run.sh:1", "m1", harness.ObjectData, "/var/lib/etcd", harness.ChangeRemoved)
	g.Expect(down()).To(HaveField("LastChange.Line", 1))

	effect("run.sh:2", "m1", harness.ObjectConfiguration, "/etc/default/etcd", harness.ChangeModified, "ETCD_NAME=x")
	effect("run.sh:3", "m1", harness.ObjectConfiguration, "/etc/etcd.yaml", harness.ChangeRemoved)
	effect("run.sh:4", "m1", harness.ObjectData, "/var/lib/etcd", harness.ChangeCreated)
	effect("run.sh:5", "m1", harness.ObjectConfiguration, "/etc/etcd.yaml", harness.ChangeCreated)
	effect("run.sh:6", "m2", harness.ObjectConfiguration, "/etc/default/etcd", harness.ChangeModified, "ETCD_NAME=y")
	g.Expect(down().LastChange).To(And(HaveField("Place", "run.sh:2"), HaveField("Added", []string{"ETCD_NAME=x"})))

	effect("run.sh:7", "m1", harness.ObjectConfiguration, "/etc/default/etcd", harness.ChangeModified, "ETCD_DEBUG=true")
	g.Expect(down()).To(And(HaveField("LastChange.Line", 7), HaveField("EarlierChanges", HaveExactElements(HaveField("Line", 2)))))
	follows(t, reportSchema, "facts", encoded(t, violatedBy(ev)))
}

func TestSourceHasTheTimeTheExitsAndTheEffectsOfEachLine(t *testing.T) {
	g := NewWithT(t)
	ev := runbookEvidence()
	addStep(ev, "run.sh:1, called from run.sh:2", "m1", "rm -r /var/lib/etcd", 0)
	addStep(ev, "run.sh:1, called from run.sh:2", "m2", "rm -r /var/lib/etcd", 1).At = ms(112) // beside the first
	addStep(ev, "run.sh:1, called from run.sh:2", "m2", "sync", 0)
	addStep(ev, "/usr/local/bin/other:7", "m1", "true", 0)
	ev.Effects = []harness.StepEffect{{Step: 1, Host: "m1", Object: harness.ObjectData, Name: "/var/lib/etcd", Change: harness.ChangeRemoved}}
	ev.Runbook.Times = []harness.LineTime{{Place: "run.sh:3", Took: ms(3000)}}
	g.Expect(violatedBy(ev).Sources).To(BeNil(), "older evidence")

	ev.RunbookFile.Sources = []harness.RunbookSource{{Name: "run.sh", Text: "on() { ssh \"$@\"; }\nwipe\nsleep 3\n"}}
	r := violatedBy(ev)
	exits := []reports.LineExit{{Host: "db-1", Outcome: harness.StepSucceeded}, {Host: "db-2", Outcome: harness.StepFailed, ExitCode: 1}}
	g.Expect(r.Sources[0].Lines).To(HaveExactElements(
		And(HaveField("Exits", exits), HaveField("Effects", HaveExactElements(HaveField("Host", "db-1")))),
		Equal(reports.SourceLine{Line: 2, Took: 12, Exits: exits}),
		Equal(reports.SourceLine{Line: 3, Took: 3000})))
	follows(t, reportSchema, "source", encoded(t, r))
}

// addCall adds a step with one call, on m1.
func addCall(ev *harness.Evidence, place string, c harness.StepCall) *harness.StepRecord {
	s := addStep(ev, place, "m1", "a command", 0)
	c.Step, c.Host, c.Place = s.Number, s.Host, place
	ev.Calls = append(ev.Calls, c)
	return s
}

func TestAStoppedMemberHasItsLineAndNoLastWords(t *testing.T) {
	g := NewWithT(t)
	const journal = "Stopped etcd.service"
	ev := runbookEvidence()
	ev.Down = []harness.DownMember{{Host: "m1", State: "etcd.service is inactive", LastWords: journal}}
	stop := addCall(ev, "run.sh:3", harness.StepCall{Action: harness.ActionStop})
	ev.Exits = []harness.HostExit{{Host: "m1", At: stop.At + ms(1), Asked: true}}
	g.Expect(violatedBy(ev).Facts.Down[0]).To(And(HaveField("State", "it was stopped by run.sh:3, and not started again"), HaveField("LastWords", "")))

	addCall(ev, "run.sh:4", harness.StepCall{Action: harness.ActionStart})
	g.Expect(violatedBy(ev).Facts.Down[0].LastWords).To(Equal(journal), "the journal may say why a start failed")
}

func TestARestoreReplacesADirectoryAndDoesNotChangeItsOwner(t *testing.T) {
	for want, call := range map[harness.EffectChange]harness.StepCall{
		harness.ChangeReplaced: {Subcommand: "snapshot restore", Action: harness.ActionChange},
		harness.ChangeOwner:    {Action: harness.ActionChown},
	} {
		ev := runbookEvidence()
		ev.Down = []harness.DownMember{{Host: "m1"}}
		step := addCall(ev, "run.sh:3", call).Number
		ev.Effects = []harness.StepEffect{{Step: step, Host: "m1", Object: harness.ObjectData, Name: "/var/lib/etcd", Change: harness.ChangeOwner}}
		NewWithT(t).Expect(violatedBy(ev).Facts.Down[0].LastChange).To(And(HaveField("Change", want), HaveField("Line", 3)))
	}
}
