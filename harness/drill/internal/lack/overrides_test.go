package lack

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAnOverrideOfARefusalAtAComplicationIsNoLack(t *testing.T) {
	step := func(command string, exitCode int, stderr string) harness.StepRecord {
		return harness.StepRecord{By: "r.sh", Command: command, Output: harness.Output{ExitCode: exitCode, Stderr: stderr}}
	}
	restore := step("etcdutl snapshot restore $file", 1, "Error: expected sha256")
	for name, c := range map[string]struct {
		complication harness.Complication
		kind         harness.LackKind
		steps        []harness.StepRecord
		wantLack     bool
	}{
		"a failed restore":      {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{restore}, false},
		"a negated restore":     {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{step(restore.Command, 0, restore.Output.Stderr)}, false},
		"a question":            {harness.BackupDamaged, harness.LacksAnswer, []harness.StepRecord{restore, step("read -r answer", 1, "")}, false},
		"a test for the file":   {harness.BackupMissing, harness.LacksVariable, []harness.StepRecord{step("[ -s /var/backups/etcd/latest.db ]", 1, "")}, false},
		"a full disk":           {harness.HostDiskFull, harness.LacksVariable, []harness.StepRecord{step("cp a b", 1, "No space left on device")}, false},
		"an unreachable host":   {harness.HostUnreachable, harness.LacksVariable, []harness.StepRecord{step("ssh m3 true", 255, "")}, false},
		"a missing program":     {harness.BackupDamaged, harness.LacksProgram, []harness.StepRecord{restore}, true},
		"a gate at the start":   {harness.BackupDamaged, harness.LacksVariable, nil, true},
		"an unrelated failure":  {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{step("systemctl is-active etcd", 3, "")}, true},
		"a gate after a remedy": {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{restore, step("etcdutl snapshot restore older.db", 0, "")}, true},
	} {
		ev := &harness.Evidence{
			Complication: &harness.ComplicationRecord{Name: c.complication, Backup: "etcd-3.db"},
			Steps:        append(c.steps, step(`[ "$FORCE" = yes ]`, 1, ""), step("exit 1", 1, "")),
		}
		if got := WithoutOverrides(ev, []harness.Lack{{Kind: c.kind, Fatal: true}}); (len(got) > 0) != c.wantLack {
			t.Errorf("%s: got the lacks %+v, want a lack: %t", name, got, c.wantLack)
		}
	}
}
