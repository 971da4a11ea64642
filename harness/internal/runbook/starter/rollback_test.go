package starter_test

import (
	"os"
	"strings"
	"testing"
)

// rollback describes a snapshot with the revision 500, and asks the questions of its rollback on three hosts.
const rollback = source + `
	hosts=(m1 m2 m3) rolls_back=yes
	all() { for m in m1 m2 m3; do has $m "$@"; done; }
	ask() { review_source m1 m2 m3; confirm_new_cluster Restore? m1 m2 m3; }
	step() { :; }`

func TestTheRefusalOfAServingClusterNamesTheRollback(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), source, map[string]string{
		"has m1 serving revision=600; ask":                     "restore.sh --list.*restore.sh --roll-back SNAPSHOT\nexit status 77$",
		"has m1 serving revision=600; source_names=other; ask": "from a different cluster[^-]*exit status 77$",
	})
}

func TestARollbackAsksTheSameQuestionsAfterAnInterruption(t *testing.T) {
	const questions = "^WARNING: The rollback replaces ALL keys, and discards 86 writes[^\n]*\n[^\n]*Restore only some keys[^\n]*\n" +
		"asked for discard\n([^\n]*\\.\n)*asked for yes\n$"
	expectCalls(t, generate(t, "systemd", "data-lost"), rollback, map[string]string{
		"all serving revision=585; has m2 serving revision=586; ask":   questions,
		"all serving revision=586; has m1 stopped revision=570; ask":   questions,
		"all stopped revision=580; has m3 no-quorum revision=586; ask": questions,
		"all stopped revision=586 record_phase=stopping; ask":          questions,
	})
}

func TestARollbackGivesUpOnlyTheDataOfItsCluster(t *testing.T) {
	const serves = "all serving revision=586; "
	expectCalls(t, generate(t, "systemd", "data-lost"), rollback, map[string]string{
		serves + "has m3 stopped revision=900; ask":                  "86 writes.*asked for discard.*m3 has NEWER data.*asked for discard",
		serves + "has m3 stopped revision=9 member_ids=b1; ask":      "86 writes.*asked for discard.*m3 has data with .* history.*asked for discard",
		serves + "has m3 serving cluster=c2; ask":                    "^error: .*different clusters.*exit status 1$",
		serves + "source_names=staging; ask":                         "^error: .*from a different cluster.*exit status 1$",
		serves + "ask; all serving revision=9000 member_ids=b1; ask": "asked for yes\nerror: .*than when you confirmed.*exit status 1$",
		"all serving revision=499; ask":                              "^WARNING: etcd on m1 has quorum, but is behind.*asked for stop\n$",
	})
}

func TestARollbackCountsNoRevisionsThatARecoveryHasSkipped(t *testing.T) {
	const restored = "all serving revision=7003 'member_ids=b1 b2 b3'; has m2 serving revision=7003 'member_ids=b1 b2 b3' record_restored_revision=7000 "
	expectCalls(t, generate(t, "systemd", "data-lost"), rollback, map[string]string{
		restored + "record_source_revision=510 'record_source_ids=a1 a2'; ask": "discards 13 writes",
		restored + "record_source_revision=400 'record_source_ids=a1 a2'; ask": "discards 3 writes",
		restored + "record_source_revision=510 'record_source_ids=c1 c2'; ask": "asked for unrelated.*cannot be counted.*asked for discard",
		"all serving revision=501; ask":                                        "discards 1 write:",
		"all serving revision=499 member_ids=b1; ask":                          "asked for unrelated.*asked for stop",
		"all serving revision=500; ask":                                        "including any damage.*asked for discard",
	})
}

func TestWritesAfterTheQuestionAreCountedAndStayBelowTheBump(t *testing.T) {
	const (
		asked = `all serving revision=586; ask >/dev/null 2>&1; restored_revision=20000; source_key_revision=500 source_id=s
			date() { echo 2; }; try_step() { echo "$2 bumps by $4"; }; inspected=(m1 m2 m3); all stopped revision=590; `
		stop = "; stop_cluster"
	)
	expectCalls(t, generate(t, "systemd", "data-lost"), rollback, map[string]string{
		asked + "has m2 stopped revision=591" + stop:   "^Stopping etcd on m1 m2 m3.\nThe rollback discards 91 writes, including 5 since you were asked.\n$",
		asked + "has m2 stopped revision=20500" + stop: "stage_data bumps by 1000020000\n$",
	})
}

func TestTheUndoCommandNamesTheMemberThatStoppedLast(t *testing.T) {
	const replaced = `replaced() { has "$1" serving "record_replaced_revision=$2" "record_replaced_directory=before-$3"; }; verify() { :; }; finish() { :; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), replaced, map[string]string{
		"replaced m1 590 A; replaced m2 591 B; replaced m3 590 B; verify_new_cluster": " --undo m2:before-B\n$",
		"replaced m1 1 A; has m2 serving; has m3 serving; verify_new_cluster":         "^etcd is healthy[^\n]*\n$",
	})
}

func TestARollbackOfOnlyAPrefixIsRefused(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), "main() { echo ran; }", map[string]string{
		"run_script --roll-back x.db":                    "^ran\n$",
		"run_script --roll-back --prefix /app/ x.db":     "always replaces ALL keys.\nexit status 1$",
		"run_script --roll-back --list x.db":             "--list cannot be used with.*exit status 1$",
		"run_script --roll-back --undo m1:before-1":      "cannot be used with --undo.*exit status 1$",
		"run_script --list --prefix --age-identity file": "--prefix requires.*exit status 1$",
	})
}

func TestTheSectionThatARollbackNamesExists(t *testing.T) {
	page, err := os.ReadFile("../../../cli/internal/plan/planfile/example/README.md.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	section := between(t, generate(t, "systemd", "data-lost").Script, "Restore only", "'")
	if !strings.Contains(string(page), "\n## "+section+"\n") {
		t.Errorf("the outage page has no section %q", section)
	}
}

// An operator may interrupt a rollback, and choose a different backup.
func TestTheUndoCommandSkipsRestoredDataThatHasNoWrites(t *testing.T) {
	const swap = `claim_host ann restore.sh; touch proxy; mkdir -p member/snap; echo 586 >"$db"
		read_database() { db_revision=$(<"$1"); }
		swap() { mkdir -p .staging/member/snap; echo "$2" >.staging/member/snap/db; stamp=$1 swap_data "restored_revision=$2" >>reports; }
		swap A 7000; `
	for writes, want := range map[string]string{":": "before-A 586", `echo 7001 >"$db"`: "before-B 7001"} {
		got := inDataDir(t, t.TempDir(), swap+writes+`; swap B 8000; printf %s "${record[replaced_directory]} ${record[replaced_revision]}"`)
		if got != want {
			t.Errorf("after %q: got %q, want %q", writes, got, want)
		}
	}
}

func TestTheUndoCommandIsShownBeforeEtcdStarts(t *testing.T) {
	reports := inDataDir(t, t.TempDir(), `claim_host ann restore.sh; touch proxy; mkdir -p {.,.staging}/member/snap
		read_database() { db_revision=586; }; swap_data restored_revision=7000`)
	prepare := rollback + `; cluster_hosts=m1 source_id=s; step() { read_report m1; }; echo '` + reports + `' >m1.out`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{"swap_cluster m1": " --undo m1:before-now\n$"})
}
