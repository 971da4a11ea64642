package lack

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// lateLack returns a runbook that restores in second 1, starts etcd in second 2, and misses a program in second 4. etcd exits.
func lateLack() *harness.Evidence {
	step := func(number int, command string, exitCode int) harness.StepRecord {
		return harness.StepRecord{
			Number: number, Host: "m1", By: "r.sh", Place: "r.sh:" + string(rune('0'+number)), Command: command, Kind: harness.StepCommand,
			At: time.Duration(number) * time.Second, Took: 500 * time.Millisecond, Output: harness.Output{ExitCode: exitCode},
		}
	}
	return &harness.Evidence{
		Steps:       []harness.StepRecord{step(1, "etcdutl snapshot restore latest.db", 0), step(2, "systemctl start etcd", 1)},
		Calls:       []harness.StepCall{{Step: 1, Host: "m1", Subcommand: "snapshot restore"}},
		Effects:     []harness.StepEffect{{Step: 1, Host: "m1"}},
		Starts:      []harness.HostStart{{Host: "m1", At: 2100 * time.Millisecond, EtcdStart: &harness.EtcdStart{Data: harness.OtherData}}},
		Down:        []harness.DownMember{{Host: "m1", LastWords: "permission denied"}},
		After:       []harness.MemberView{{Host: "m1"}},
		Runbook:     harness.RunbookRecord{Lacks: []harness.Lack{{Name: "tool", Host: "m1", At: 4 * time.Second, Fatal: true}}},
		RunbookFile: source("etcdutl snapshot restore latest.db\nsystemctl start etcd\ntool\n"),
	}
}

func source(text string) harness.RunbookFile {
	return harness.RunbookFile{Sources: []harness.RunbookSource{{Name: "r.sh", Text: text}}}
}

func failRestore(ev *harness.Evidence) {
	ev.Steps[0].Outcome = harness.StepFailed
	ev.Steps[0].Output = harness.Output{ExitCode: 1, Stderr: "Error: unknown flag"}
	ev.Starts = nil
}

// inOneStep moves the lack into the step that starts etcd, which has these calls.
func inOneStep(ev *harness.Evidence, texts ...string) {
	ev.Runbook.Lacks[0].Step = 2
	for _, text := range texts {
		ev.Calls = append(ev.Calls, harness.StepCall{Step: 2, Host: "m1", Text: text})
	}
}

func TestALackExplainsNothingThatCameBeforeIt(t *testing.T) {
	for name, c := range map[string]struct {
		alter func(*harness.Evidence)
		want  Earlier
	}{
		"etcd exits before the lack":      {func(*harness.Evidence) {}, Earlier{Service: true}},
		"etcd serves before the lack":     {func(ev *harness.Evidence) { ev.After[0].Serves = true }, Earlier{Data: true}},
		"the restore fails before it":     {failRestore, Earlier{Service: true, Data: true}},
		"the lack comes before the start": {func(ev *harness.Evidence) { ev.Runbook.Lacks[0].At = 1800 * time.Millisecond }, Earlier{}},
		"the start was only a first try":  {func(ev *harness.Evidence) { ev.Effects = nil }, Earlier{}},
		"the runbook stopped etcd":        {func(ev *harness.Evidence) { ev.Down[0].LastWords = "" }, Earlier{}},
		"etcd runs, but wants a login":    {func(ev *harness.Evidence) { ev.Down = nil }, Earlier{}},
		"the lack ends the step":          {func(ev *harness.Evidence) { inOneStep(ev, "systemctl start etcd", "tool") }, Earlier{Service: true}},
		"the lack begins the step":        {func(ev *harness.Evidence) { inOneStep(ev, "tool", "systemctl start etcd") }, Earlier{}},
		"etcd serves its old data": {func(ev *harness.Evidence) {
			ev.After[0].Serves = true
			ev.Starts[0].Data = harness.OwnData
		}, Earlier{}},
		"etcd is started again after the lack": {func(ev *harness.Evidence) {
			ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: 5 * time.Second, EtcdStart: &harness.EtcdStart{}})
		}, Earlier{}},
		"the lack is the plan for a failed start": {func(ev *harness.Evidence) {
			ev.Steps[1].Output.ExitCode = 0 // the trace has the negated status
			ev.RunbookFile = source("etcdutl snapshot restore latest.db\nif ! systemctl start etcd; then\ntool\nfi\n")
		}, Earlier{}},
		"the lack is the plan for a failed restore": {func(ev *harness.Evidence) {
			failRestore(ev)
			ev.RunbookFile = source("if ! etcdutl snapshot restore latest.db; then\ntool\nfi\n")
		}, Earlier{}},
		"the restore fails after the lack": {func(ev *harness.Evidence) {
			failRestore(ev)
			ev.Runbook.Lacks[0].At = 500 * time.Millisecond
		}, Earlier{}},
	} {
		ev := lateLack()
		c.alter(ev)
		if got := Before(ev); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAMemberWasBrokenEarlierOnlyByItsOwnChangeAndStart(t *testing.T) {
	laterStart := func(host string, start *harness.EtcdStart) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			ev.Starts = append(ev.Starts, harness.HostStart{Host: host, At: 5 * time.Second, EtcdStart: start})
		}
	}
	failedTask := func(step harness.StepRecord) func(*harness.Evidence) {
		step.Number = 3
		step.Kind = harness.StepTask
		step.Output.ExitCode = 1
		return func(ev *harness.Evidence) { ev.Steps = append(ev.Steps, step) }
	}
	afterTheLack := func(call harness.StepCall) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			inOneStep(ev, "tool")
			ev.Calls = append(ev.Calls, call)
		}
	}
	for name, c := range map[string]struct {
		alter func(*harness.Evidence)
		want  bool
	}{
		"another host starts later":    {laterStart("m2", &harness.EtcdStart{}), true},
		"its crash loop goes on":       {laterStart("m1", &harness.EtcdStart{Unasked: true}), true},
		"a later start has no details": {laterStart("m1", nil), true},
		"it started before the recovery": {func(ev *harness.Evidence) {
			ev.Marks = map[harness.Mark]time.Duration{harness.ProcedureBegan: 3 * time.Second}
		}, false},
		"another host was changed":           {func(ev *harness.Evidence) { ev.Effects[0].Host = "m2" }, false},
		"it was changed after its start":     {func(ev *harness.Evidence) { ev.Steps[0].At = 3 * time.Second }, false},
		"another member exits":               {func(ev *harness.Evidence) { ev.Down[0].Host = "m2" }, false},
		"it exits since the disaster":        {func(ev *harness.Evidence) { ev.Down[0].SinceDisaster = true }, false},
		"a failure was handled meanwhile":    {failedTask(harness.StepRecord{By: "p.yml", At: 3 * time.Second}), false},
		"a failure was handled earlier":      {failedTask(harness.StepRecord{By: "p.yml", At: time.Second}), true},
		"a failure was handled later":        {failedTask(harness.StepRecord{By: "p.yml", At: 5 * time.Second}), true},
		"a failed read was handled":          {failedTask(harness.StepRecord{By: "p.yml", At: 3 * time.Second, Looks: true}), true},
		"the whole runbook failed":           {failedTask(harness.StepRecord{At: 3 * time.Second}), true},
		"the step only waits after the lack": {afterTheLack(harness.StepCall{Step: 2, Host: "m1", Action: harness.ActionIdle}), true},
		"the step exits after the lack":      {afterTheLack(harness.StepCall{Step: 2, Host: "m1", Action: harness.ActionExit}), true},
		"the step works on another host":     {afterTheLack(harness.StepCall{Step: 2, Host: "m2"}), true},
		"the lack is somewhere in the step":  {func(ev *harness.Evidence) { inOneStep(ev) }, false},
		"the lack is on another host": {func(ev *harness.Evidence) {
			inOneStep(ev)
			ev.Runbook.Lacks[0].Host = "m2"
		}, true},
	} {
		ev := lateLack()
		c.alter(ev)
		if got := Before(ev).Service; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestTheDataAreDecidedByAStartBetweenTheRecoverysBeginningAndTheLack(t *testing.T) {
	for name, c := range map[string]struct {
		alter func(*harness.Evidence)
		want  bool
	}{
		"it started before the recovery": {func(ev *harness.Evidence) {
			ev.Marks = map[harness.Mark]time.Duration{harness.ProcedureBegan: 3 * time.Second}
		}, false},
		"it started after the lack": {func(ev *harness.Evidence) { ev.Starts[0].At = 5 * time.Second }, false},
		"another member kept its data": {func(ev *harness.Evidence) {
			ev.After = append(ev.After, harness.MemberView{Host: "m2", Serves: true})
			ev.Starts = append(ev.Starts, harness.HostStart{Host: "m2", EtcdStart: &harness.EtcdStart{Data: harness.OwnData}})
		}, true},
	} {
		ev := lateLack()
		ev.After[0].Serves = true
		c.alter(ev)
		if got := Before(ev).Data; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestOnlyALastRestoreThatEtcdRefusedDecidesTheData(t *testing.T) {
	for name, c := range map[string]struct {
		alter func(*harness.Evidence)
		want  bool
	}{
		"it was refused": {func(*harness.Evidence) {}, true},
		"it was repeated": {func(ev *harness.Evidence) {
			ev.Calls = append(ev.Calls, harness.StepCall{Step: 2, Host: "m1", Subcommand: "snapshot restore"})
		}, false},
		"its failure was ignored": {func(ev *harness.Evidence) { ev.Steps[0].Outcome = harness.StepIgnored }, false},
		"it failed in a pipeline": {func(ev *harness.Evidence) { ev.Steps[0].Tolerated = true }, false},
		"it was killed":           {func(ev *harness.Evidence) { ev.Steps[0].Output.Stderr = "Killed" }, false},
	} {
		ev := lateLack()
		failRestore(ev)
		c.alter(ev)
		if got := Before(ev).Data; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
