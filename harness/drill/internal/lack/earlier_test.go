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
