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
		"a question":            {harness.BackupDamaged, harness.LacksAnswer, []harness.StepRecord{restore, step("read -r answer", 1, "")}, true},
		"a test for the file":   {harness.BackupMissing, harness.LacksVariable, []harness.StepRecord{step("[ -s /var/backups/etcd/latest.db ]", 1, "")}, false},
		"a full disk":           {harness.HostDiskFull, harness.LacksVariable, []harness.StepRecord{step("cp a b", 1, "No space left on device")}, false},
		"an unreachable host":   {harness.HostUnreachable, harness.LacksVariable, []harness.StepRecord{step("ssh m3 true", 255, "")}, false},
		"a missing program":     {harness.BackupDamaged, harness.LacksProgram, []harness.StepRecord{restore}, true},
		"a wrong flag":          {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{step("etcdutl snapshot restore latest.db -x", 1, "Error: unknown flag")}, true},
		"a missing backup":      {harness.BackupMissing, harness.LacksVariable, []harness.StepRecord{step("cp $f .", 1, "cp: latest.db: No such file")}, false},
		"another missing file":  {harness.BackupMissing, harness.LacksVariable, []harness.StepRecord{step(restore.Command, 1, "Error: open : no such file")}, true},
		"a gate at the start":   {harness.BackupDamaged, harness.LacksVariable, nil, true},
		"an unrelated failure":  {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{step("systemctl is-active etcd", 3, "")}, true},
		"a gate after a remedy": {harness.BackupDamaged, harness.LacksVariable, []harness.StepRecord{restore, step("etcdutl snapshot restore older.db", 0, "")}, true},
	} {
		ev := &harness.Evidence{
			Complication: &harness.ComplicationRecord{Name: c.complication, Backup: "etcd-3.db"},
			RunbookFile:  harness.RunbookFile{Sources: []harness.RunbookSource{{Text: `read -r FORCE; [ "$FORCE" = yes ] || exit 1`}}},
			Steps:        append(c.steps, step(`[ "$FORCE" = yes ]`, 1, ""), step("exit 1", 1, "")),
		}
		if got := WithoutOverrides(ev, []harness.Lack{{Kind: c.kind, Name: "FORCE", Fatal: true}}); (len(got) > 0) != c.wantLack {
			t.Errorf("%s: got the lacks %+v, want a lack: %t", name, got, c.wantLack)
		}
	}
}

func TestOnlyAVariableThatNoCommandUsesIsAnOverride(t *testing.T) {
	for source, want := range map[string]bool{
		`restore || { [ "$V" = yes ] || exit 1; restore "$VERSION"; }`: true,
		`V=${V:-no}; if [[ $V != yes ]]; then exit 1; fi`:              true,
		`case "${V:-}" in yes) ;; *) exit 1 ;; esac`:                   true,
		`restore || { [ -n "$V" ] || exit 1; fetch "s3://$V/a.db"; }`:  false,
		`set -u; etcdutl snapshot restore "$V"`:                        false,
		`[ -n "$(fetch "$V")" ] || exit 1`:                             false,
		`os.environ["V"]`:                                              false,
	} {
		lack := harness.Lack{Kind: harness.LacksVariable, Name: "V"}
		if got := isOverride(lack, []harness.RunbookSource{{Text: source}}); got != want {
			t.Errorf("%s: got %t, want %t", source, got, want)
		}
	}
}
