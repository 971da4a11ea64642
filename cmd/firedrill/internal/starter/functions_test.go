package starter

import (
	"crypto/sha256"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// These tests call the functions of a script that decide something, and reach no host. The cases in
// cmd/firedrill/testdata/starters run the whole scripts.

// between returns the part of a script from one text up to another.
func between(t *testing.T, script, from, to string) string {
	t.Helper()
	_, rest, hasStart := strings.Cut(script, from)
	part, _, hasEnd := strings.Cut(rest, to)
	if !hasStart || !hasEnd {
		t.Fatalf("the script has no part from %q to %q", from, to)
	}
	return from + part
}

// bash runs commands in a directory, and returns their output, which ends with the error if they fail.
func bash(t *testing.T, dir, commands string, args ...string) string {
	t.Helper()
	if _, err := exec.LookPath("flock"); err != nil {
		t.Skip("the scripts need bash 4.4 and GNU coreutils")
	}
	cmd := exec.Command("bash", append([]string{"-c", commands, "bash"}, args...)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out) + err.Error()
	}
	return string(out)
}

// fakeInspection replaces what the hosts report. `has HOST STATE [KEY=VALUE...]` describes one.
const fakeInspection = `
scratch=$PWD
ssh() { die "a test has called ssh"; }
confirm() { echo "asked for ${2:-yes}"; }
has() {
	local pair
	for pair in revision= keys= alarms= has_learner= cluster=c1 usable=yes "state=$2" "${@:3}"; do seen[$1,${pair%%=*}]=${pair#*=}; done
	usable+=("$1")
	summarize
}
`

// expectCalls runs each key after the functions of a script, and matches its output with the value.
func expectCalls(t *testing.T, r Runbook, prepare string, patterns map[string]string) {
	t.Helper()
	functions := between(t, r.Script, "#!", "\nread_options \"$@\"") + fakeInspection + prepare + "\n"
	for commands, pattern := range patterns {
		if got := bash(t, t.TempDir(), functions+commands); !regexp.MustCompile("(?s)" + pattern).MatchString(got) {
			t.Errorf("%s\nprinted %q, want %s", commands, got, pattern)
		}
	}
}

func TestCheckSaysWhichScriptToRun(t *testing.T) {
	const two = "has m1 serving revision=9; has m2 serving revision=9; "
	expectCalls(t, generate(t, "systemd", "data-lost"), "", map[string]string{
		two + "has m3 serving revision=10; advise":                                       "^$",
		two + "has m3 unreachable; advise":                                               "replace-member.sh m3",
		two + "has m3 unknown; advise":                                                   "m3 is not known",
		two + "has m3 stopped revision=500; advise":                                      "rebuild.sh m3",
		two + "has m3 serving members=http://m3:2380; advise":                            "The cluster is split",
		two + "has m3 serving cluster=c2; advise":                                        "different clusters",
		two + "has m3 serving; has m1 serving alarms=NOSPACE; advise":                    "free-quota.sh",
		two + "has m3 serving; has m1 serving 'alarms=NOSPACE CORRUPT'; advise":          "alarm CORRUPT",
		"for m in m1 m2 m3; do has $m serving revision=1; done; advise":                  "has no data",
		"has m1 stopped revision=7; has m2 no-quorum revision=8; has m3 stopped; advise": "first try to start etcd.*rebuild.sh m2",
		"has m1 stopped; has m2 stopped; has m3 unreachable; advise":                     "may still serve.*restore.sh",
		"for m in m1 m2 m3; do has $m unreachable; done; advise":                         "may be healthy",
	})
}

func TestOnlyANearlyEmptyClusterIsStopped(t *testing.T) {
	const ask = "; refuse_working_cluster; confirm_new_cluster Restore?"
	expectCalls(t, generate(t, "systemd", "data-lost"), "source_revision=500 source_keys=200 unknown_members=(); answers() { false; }", map[string]string{
		"has m1 no-quorum revision=600" + ask:                             "asked for yes\n$",
		"has m1 stopped; without=(m2)" + ask:                              "asked for yes.*asked for fenced\n$",
		"has m1 serving revision=1 keys=0" + ask:                          "nearly empty.*asked for yes\n$",
		"has m1 serving revision=9 keys=8" + ask:                          "nearly empty.*asked for stop\n$",
		"has m1 serving revision=400 keys=150" + ask:                      "exit status 77",
		"has m1 serving revision=600 keys=0" + ask:                        "exit status 77",
		"has m1 serving revision=2000 keys=9; source_revision=9000" + ask: "exit status 77",
		"has m1 serving" + ask:                                            "exit status 77",
		"has m1 serving revision=600 keys=5000; undoes=yes" + ask:         "asked for stop\n$",
	})
}

func TestABumpedRevisionIsNoReasonToKeepAnOlderBackup(t *testing.T) {
	const prepare = "has m1 stopped revision=7003 restored_revision=7000 original_revision=100; source_keys=5"
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"source_revision=90; warn_of_loss":   "NEWER data.*rebuild.sh m1",
		"source_revision=200; warn_of_loss":  "older than the snapshot.* 3 NEWER writes[^:]*$",
		"source_revision=7003; warn_of_loss": "^$",
	})
}

func TestStagingOnAnotherDiskNeedsLessRoom(t *testing.T) {
	const check = "; check_space $((1000 << 20)) m1; require_no_problems m1"
	expectCalls(t, generate(t, "systemd", "data-lost"), "staging_dir=/mnt", map[string]string{
		"has m1 stopped free_mib=2128" + check:                  "^$",
		"has m1 stopped free_mib=2127" + check:                  "needs 2128 MiB free in /var/lib/etcd",
		"has m1 stopped free_mib=1128 staging_mib=1000" + check: "^$",
		"has m1 stopped free_mib=1127 staging_mib=999" + check:  "1000 MiB free in /mnt.*1128 MiB free in /var/lib/etcd",
	})
}

func TestAnUnreadRevisionIsNoSuccess(t *testing.T) {
	const prepare = `each() { :; }; await_members() { "$1"; }; restored_revision=50
		for m in m1 m2 m3; do has $m serving revision=50 other_data=; done`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"start_cluster":                     "etcd is healthy",
		"seen[m2,revision]=; start_cluster": "on m2, so the result is not verified",
		"on() { :; }; seen[m2,members]=http://m2:2380; start_cluster": "m2 has started with the wrong data",
		"seen[m3,cluster]=; start_cluster":                            "on m3, so the result is not verified",
	})
}

func TestAStartingMemberIsNotAskedForItsHash(t *testing.T) {
	const loading = `mkdir -p member/snap; touch member/snap/db; data_dir=$PWD timeout=0
		on() { "${@:2}"; }; show_log() { :; }; flock() { false; }
		curl() { echo "${*: -1}" >>asked; return 28; }; sleep() { patience=0; }
		export -f flock curl sleep`
	const count = " &>/dev/null || true; grep -c /members$ asked; grep -c hashkv asked"
	expectCalls(t, generate(t, "systemd", "data-lost"), loading, map[string]string{
		"probe m1" + count:              "^1\n1\n",
		"await_members true m1" + count: "^1\n0\n",
	})
}

func TestAHostsReportStaysText(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), `report() { printf '%s\n' 'revision a[$(echo ran >&2)]1' 'keys 12'; }`, map[string]string{
		`has m1 stopped; gather report m1; summarize; echo "${seen[m1,revision]}/${seen[m1,keys]}"`: "^/12\n$",
	})
}

func TestSnapshotsAreRecognizedByTheirContent(t *testing.T) {
	const unpack = `; snapshot=given; unpack given; cmp "$snapshot" db && echo same`
	expectCalls(t, generate(t, "systemd", "data-lost"), "head -c 16416 /dev/zero >db; echo text >notes", map[string]string{
		"cp db given" + unpack:                         "^same",
		"gzip <db >given" + unpack:                     "gzip.*same",
		"tar -czf given notes db" + unpack:             "same",
		"cp db other; tar -cf given db other" + unpack: "exactly one snapshot, but has 2",
		"head -c 16000 db >given" + unpack:             "not a complete etcd snapshot",
		"gzip <db | head -c 30 >given" + unpack:        "gzip cannot unpack",
	})
}

// etcd does not remove the sum from a snapshot that was copied to member/snap/db.
func TestASurvivorsDatabaseGetsOneChecksum(t *testing.T) {
	function := between(t, generate(t, "systemd", "quorum-lost").Script, "\nsnapshot_of()", "\n\n")
	database := strings.Repeat("x", 4096)
	sum := sha256.Sum256([]byte(database))
	want := database + string(sum[:])
	for _, content := range []string{database, want} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "db"), content)
		if got := bash(t, dir, function+`; on() { "${@:2}"; }; snapshot_of m1 db`); got != want {
			t.Errorf("a file of %d bytes gave %d, want the database and its sum", len(content), len(got))
		}
	}
}

func TestLoginIsLeftToSSH(t *testing.T) {
	const show = `ssh() { echo "$*"; }; `
	expectCalls(t, generate(t, samples+"tls", "data-lost"), show, map[string]string{
		"on db-1 true": `(^|\n)-T( -o (BatchMode|ConnectTimeout|ServerAliveInterval)=\w+)+ db-1 +timeout`,
		"ssh_options='-l ann -p 2201'; on db-1 true": " -l ann -p 2201 db-1 ",
	})
}

func TestOnlyTheNamedMembersLeave(t *testing.T) {
	const prepare = `answers() { [[ $1 == *m1* ]]; }
		member_list=$(for n in 1 2 3; do echo "a$n, started, etcd$n, http://m$n:2380, http://m$n:2379, false"; done)
		has m1 serving; has m2 serving; has m3 stopped
		plan() { read_options "$@"; choose_targets "${arguments[@]}"; sort_members; require_no_problems; echo "${leaving[*]} for ${targets[*]}."; }`
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"plan m3":              "^a3 for m3",
		"plan m3 m3":           "^a3 for m3",
		"plan m3 m4":           "^a3 for m4",
		"plan --without m3":    `^a3 for \.`,
		"plan --without etcd3": `^a3 for \.`,
		"contact=m2; seen[m2,alarms]=CORRUPT; hosts=(m2 m3); plan m3": "one that this script does not know",
		"plan m2":           "m3 does not serve either",
		"plan m2,m3":        "only 1 of the 3 members",
		"plan m2 m3":        "m3 is not a new host",
		"plan m3,m3":        "named twice",
		"plan --without m1": "but it still runs",
		"plan --without m9": "m9 is neither a host nor a member",
	})
}

func TestAHostThatWasLeftOutMayHaveNewerData(t *testing.T) {
	const (
		prepare = "has m1 serving revision=7005 restored_revision=7000 original_revision=100; contact=m1 others=(m1) member_list="
		ask     = "; has_other_writes m3 && echo newer || echo older"
	)
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"has m3 stopped revision=100" + ask: "^older",
		"has m1 serving restored_revision=90000 original_revision=70000; has m3 stopped revision=150" + ask: "^newer",
		"has m3 stopped revision=101" + ask:                                    "^newer",
		"has m3 stopped revision=7004" + ask:                                   "^newer",
		"has m3 stopped revision=7004 is_replaced=yes" + ask:                   "^older",
		"has m3 stopped revision=7005; member_list=', http://m3:2380, '" + ask: "^older",
		"has m3 serving revision=1 cluster=c2" + ask:                           "^older",
		"has m3 serving revision=2 cluster=c2" + ask:                           "^newer",
	})
}

func TestASecondRunAsksAboutWhatHasChanged(t *testing.T) {
	const prepare = `can_finish() { :; }; recheck() { :; }; each() { :; }; start_cluster() { echo started; }; answers() { false; }
		has m1 stopped revision=9 'run=s id 7000 m1' is_recent=yes restored=staged source_revision=9
		source_id=s unknown_members=()`
	expectCalls(t, generate(t, "systemd", "quorum-lost"), prepare, map[string]string{
		"finish_earlier_run Finish?":                              "directory.\nasked for yes.*asked for fenced\nstarted",
		"seen[m1,revision]=10; finish_earlier_run Finish?":        "asked for discard",
		"answers() { answering=$1; }; finish_earlier_run Finish?": "^PROBLEM: etcd still runs.*exit status 1",
	})
}

func TestAMemberThatStaysFullIsNoSuccess(t *testing.T) {
	const (
		prepare = "gather() { :; }; has m1 serving revision=9 alarms=NOSPACE; has m2 serving; first=m1 unknown_members=()"
		free    = "; require_quota_alarm; seen[m1,alarms]=; finish"
	)
	expectCalls(t, generate(t, "systemd", "quota-exceeded"), prepare, map[string]string{
		"has m3 serving" + free:     "accepts writes again",
		"has m3 unreachable" + free: "m3 may raise it again.*exit status 1",
	})
}

func TestTheOldLogIsDeletedOnlyAfterItsCopyIsSynced(t *testing.T) {
	move := between(t, generate(t, samples+"testdata/own-disks", "member-lost").Script, `cd "$dir"`, "\nNODE")
	for failing, want := range map[string]string{"": "data/aside/member/wal/0.wal\n", "ln": "data/aside/member/wal/0.wal\n", "ln sync": "log/0.wal\n"} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "data/member/snap/db"), "old")
		write(t, filepath.Join(dir, "log/0.wal"), "old")
		for program := range strings.FieldsSeq(failing) {
			write(t, filepath.Join(dir, "bin", program), "#!/bin/sh\nexit 1\n")
		}
		got := bash(t, dir, `PATH=$PWD/bin:$PATH dir=data aside=aside wal=$PWD/log bash -euc "$1"; find data log -name '*.wal'`, move)
		if !strings.HasSuffix(got, want) {
			t.Errorf("with failures of %q, the log is in %q, want %q", failing, got, want)
		}
	}
}
