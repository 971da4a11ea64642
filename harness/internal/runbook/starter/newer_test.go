package starter_test

import "testing"

func TestARebuildComparesOnlyTheBackupsOfItsCluster(t *testing.T) {
	const prepare = atDestination + `; saved 2 b1 m1; saved 4 b1 m1; saved 3 a1 m2; saved 4 b1 m2
		survivor=m1 backups_use_age=yes named_archive=''; find_key() { :; }
		print_revision_of() { if [[ $1 == *b1-m* ]]; then echo 90000 b1 b2; else echo "$own a1 a2"; fi; }
		ask() { own=$1; confirm_newer_copies m1 500; }`
	const stopped = "has m1 stopped revision=500 cluster=; "
	expectCalls(t, generate(t, "systemd", "quorum-lost"), prepare, map[string]string{
		"has m1 no-quorum revision=500 cluster=a1; ask 500": "^WARNING: [^\n]*b1-m2.tar.age is from a different cluster[^\n]*\nReading [^\n]*\n$",
		stopped + "ask 500": "b1-m2.tar.age is from a different cluster[^\n]*\nReading [^\n]*\n$",
		stopped + "ask 501": "run: restore.sh \\S+a1-m2.tar.age\nasked for older\n$",
		stopped + `own=500; find_archive_of m2; echo "$archive"`: "\n/\\S+a1-m2.tar.age\n$",
		stopped + "find_key() { false; }; find_archive_of m2":    "b1-m2.tar.age may be from a different cluster",
	})
}

func TestARebuildAsksAboutTheBackupsOfALaterRecovery(t *testing.T) {
	const prepare = atDestination + `; saved 4 b1 m1; saved 5 b1 m2
		survivor=m1 backups_use_age=yes; find_key() { :; }
		print_revision_of() { if [[ $1 == *b1-m* ]]; then echo 90000 b1 b2; else echo 500 a1 a2; fi; }
		ask() { confirm_newer_copies m1 500; }
		words() { ask 2>&1 | sed -n 's/^asked for //p'; }`
	const (
		asks    = "revision 90000[^\n]*a later recovery, or a copy[^\n]*run: restore.sh \\S+b1-m2.tar.age\nasked for older\n$"
		rebuilt = "revision=95000 record_restored_revision=95000 record_source_revision=500 'member_ids=c1 c2'; "
	)
	r := generate(t, "systemd", "quorum-lost")
	for _, has := range []string{"has m1 no-quorum cluster=a1 ", "has m1 stopped cluster= "} {
		expectCalls(t, r, prepare, map[string]string{
			has + "revision=500; ask":                  asks,
			has + "revision=500; rm store/*a1-m*; ask": asks,
			has + "revision=500; saved 2 b1 m3; words": "^$", // a copy, beside which the cluster went on
			has + rebuilt + "rm store/*a1-m*; words":   "^$", // no backup since the last rebuild
		})
	}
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

func TestOnlyABackupOfTheSameRoundNeedsNoQuestion(t *testing.T) {
	const prepare = atDestination + `; has m1 stopped revision=; snapshot=file
		taken() { for file; do touch "store/etcd-20300104T${file%-*}00Z-00000000000000a1-${file#*-}.tar.age"; done; }
		ask() { confirm_newer_copies store/etcd-20300104T1210*-m1.tar.age 500; }`
	const sameRound = "^\\S+T121200Z\\S+ is a later backup of the same round[^\n]*\n$"
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"taken 1210-m1 1212-m2; ask":                 sameRound,
		"taken 1200-m1 1201-m2 1210-m1 1212-m2; ask": sameRound,
		"taken 1205-m2 1210-m1 1212-m2; ask":         "asked for older\n$",
		"taken 1210-m1 1250-m2; ask":                 "asked for older\n$",
	})
}
