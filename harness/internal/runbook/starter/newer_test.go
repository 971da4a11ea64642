package starter_test

import "testing"

func TestARebuildComparesOnlyTheBackupsOfItsCluster(t *testing.T) {
	const prepare = atDestination + `; saved 2 b1 m1 90000; saved 4 b1 m1 90000; saved 4 b1 m2 90000
		survivor=m1 backups_use_age=yes named_archive=''
		ask() { saved 3 a1 m2 "$1"; confirm_newer_copies m1 500; }`
	const stopped = `has m1 stopped revision=500 cluster= "last_saved=$(basename "$(at 3 a1 m1)")"; `
	expectCalls(t, generate(t, "systemd", "quorum-lost"), prepare, map[string]string{
		"has m1 no-quorum revision=500 cluster=a1; ask 500": "^$",

		stopped + "ask 500": "^$",
		stopped + "ask 501": "run: restore.sh \\S+a1-m2.tar.age\nasked for older\n$",
		stopped + `ask 500; find_archive_of m2; echo "$archive"`: "^/\\S+a1-m2.tar.age\n$",
		stopped + "seen[m1,last_saved]=; find_archive_of m2":     "b1-m2.tar.age may be from .* a different cluster",
		stopped + "seen[m1,last_saved]=; ask 500":                "b1-m2.tar.age\nasked for older\n$",
	})
}

func TestARebuildAsksAboutTheBackupsOfALaterRecovery(t *testing.T) {
	const prepare = atDestination + `; saved 3 a1 m2 500; saved 4 b1 m1 90000; saved 5 b1 m2 90000
		survivor=m1 backups_use_age=yes
		ask() { confirm_newer_copies m1 500; }`
	const (
		asks    = "a later recovery, or a copy.*revision 90000[^\n]*run: restore.sh \\S+b1-m2.tar.age\nasked for older\n$"
		rebuilt = "revision=95000 record_restored_revision=95000 record_source_revision=500 'member_ids=c1 c2'; "
	)
	r := generate(t, "systemd", "quorum-lost")
	for _, has := range []string{"has m1 no-quorum cluster=a1 ", `has m1 stopped cluster= "last_saved=$(basename "$(at 3 a1 m1)")" `} {
		expectCalls(t, r, prepare, map[string]string{
			has + "revision=500; ask":                      asks,
			has + "revision=500; rm store/*a1-m*; ask":     asks,
			has + "revision=500; saved 2 b1 m3 90000; ask": "^$", // a copy, beside which the cluster went on
			has + rebuilt + "rm store/*a1-m*; ask":         "^$", // no backup since the last rebuild
		})
	}
}

func TestARebuildDoesNotWaitForADownload(t *testing.T) {
	const prepare = `prepare_jobs; try_step() { :; }; backup_setting() { echo s3://example/etcd; }; find_key() { :; }
		aws() { [[ $2 == ls ]] || { touch downloaded; return 1; }; echo "2030-01-01 00:00:00 65736 etcd-20300101T000000Z-$stored-m2.tar.age"; }
		has m1 no-quorum revision=500 cluster=a1; survivor=m1 backups_use_age=yes
		ask() { stored=${1}00000000000000a1; confirm_newer_copies m1 500; [[ ! -e downloaded ]] || echo downloaded; }`
	expectCalls(t, generate(t, "systemd", "quorum-lost"), prepare, map[string]string{
		"ask r500-": "^$",
		"ask r501-": "has revision 501.*asked for older\n$",
		"ask ''":    "^WARNING: [^\n]* was not compared[^\n]*--list s3://example/etcd/\n$",
	})
}

func TestDataThatWasMovedAsideIsComparedWithoutItsBump(t *testing.T) {
	const swap = `claim_host ann restore.sh; touch proxy
		read_database() { [[ -e $1 ]] && db_revision=$(<"$1"); }
		swap() { mkdir -p .staging/member/snap; echo "$2" >.staging/member/snap/db; stamp=$1 swap_data "restored_revision=$2" source_revision=3; }
		swap A 7000 >/dev/null; `
	for writes, want := range map[string]string{":": "kept_revision 3\n", `echo 7001 >"$db"`: "kept_revision 7001\n"} {
		if got := inDataDir(t, t.TempDir(), swap+writes+"; swap B 8000 >/dev/null; report_other_data | grep '^kept_revision '"); got != want {
			t.Errorf("after %q: got %q, want %q", writes, got, want)
		}
	}
}

func TestAnUndoComparesRevisionsWithoutTheirBump(t *testing.T) {
	const inspect = `mkdir -p before-B/member/snap; touch before-B/member/snap/db; echo 7000 50 >before-B/member/.origin
		read_database() { [[ -e $1 ]] && db_revision=7000; }
		report_other_data | grep '^before-B_revision '`
	if got, want := inDataDir(t, t.TempDir(), inspect), "before-B_revision 50\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	const prepare = rollback + `; rolls_back='' undoes=yes
		all serving revision=8000 before-B_revision=50; has m1 serving revision=8000 before-B_revision=586`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"confirm_newer_copies m2:before-B 7000":                                "m2:before-B only 50\\..*--undo m1:before-B\nasked for older\n$",
		"confirm_newer_copies m1:before-B 586":                                 "^$",
		"seen[m1,before-B_revision]=50; confirm_newer_copies m2:before-B 7000": "^$",
	})
}

func TestTheUndoCommandIsChosenWithoutTheBump(t *testing.T) {
	const swap = `claim_host ann restore.sh; touch proxy
		read_database() { [[ -e $1 ]] && db_revision=$(<"$1"); }
		swap() { mkdir -p .staging/member/snap; echo "$2" >.staging/member/snap/db; stamp=$1 swap_data "restored_revision=$2" source_revision=50; }
		swap A 7000 >/dev/null; update_record replaced_directory= replaced_revision= >/dev/null; swap B 8000 >/dev/null
		echo "${record[replaced_directory]} ${record[replaced_revision]}"`
	if got, want := inDataDir(t, t.TempDir(), swap), "before-B 50\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnUndoComparesTheSameDirectoryOfTheOtherHosts(t *testing.T) {
	const prepare = rollback + `; rolls_back='' undoes=yes
		all serving revision=7000 before-A_revision=570; has m2 serving revision=7000 before-A_revision=586`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"confirm_newer_copies m1:before-A 570": "--undo m2:before-A\nasked for older\n$",
		"confirm_newer_copies m2:before-A 586": "^$",
	})
}

func TestFinishingARunComparesTheHostsThatAreLeftOut(t *testing.T) {
	const prepare = rollback + `; rolls_back='' restored_revision=7000 cluster_hosts='m1 m2 m3' question=Finish?; claim() { :; }
		all stopped revision=7000 record_restored_revision=7000 record_source_revision=500 has_log=yes; leave_out m3; usable=(m1 m2)
		words() { review_earlier_run 2>&1 | sed -n 's/^asked for //p' | xargs; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"words":                         "^yes fenced\n$",
		"seen[m3,revision]=586; words":  "^older yes fenced\n$",
		"seen[m3,revision]=7003; words": "^older yes fenced\n$",
		"seen[m3,revision]=7003; has m1 serving revision=7003; words": "^yes fenced\n$",
	})
}

func TestOnlyABackupWithMoreWritesNeedsAQuestion(t *testing.T) {
	const prepare = atDestination + `; has m1 stopped revision=; snapshot=file; saved 4 a1 m1 500
		ask() { confirm_newer_copies "$(at 4 a1 m1 500)" 500; }`
	const asks = "asked for older\n$"
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"saved 5 a1 m2 500; ask":   "^$",
		"saved 5 a1 m2 7; ask":     "^$",
		"saved 4 a1 m2 501; ask":   "has revision 501.*" + asks,
		"saved 5 b1 m2 7; ask":     "is a later backup.*" + asks,
		"saved 0 b1 m2 90000; ask": "^$",
	})
}
