package starter_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// These tests call the functions of a script that decide something, and reach no host. The cases in
// harness/cli/testdata/starters run the whole scripts.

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
	file := filepath.Join(t.TempDir(), "commands") // they are too long for an argument
	write(t, file, commands)
	cmd := exec.Command("bash", append([]string{file}, args...)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out) + err.Error()
	}
	return string(out)
}

// fakeInspection replaces what the hosts report. `has HOST STATE [KEY=VALUE...]` describes one.
const fakeInspection = `
scratch=$PWD run_id=ours command_line=test unknown_members=() failed_hosts=()
ssh() { die "a test has called ssh"; }
confirm() { echo "asked for ${2:-yes}"; }
has() {
	local pair
	for pair in revision= alarms= learner_ids= cluster=c1 'member_ids=a1 a2 a3' data_dir=/var/lib/etcd "state=$2" "${@:3}"; do
		seen[$1,${pair%%=*}]=${pair#*=}
	done
	is_among "$1" "${usable[@]}" || usable+=("$1")
	summarize
}
`

// functionsOf returns a script without the line that runs it.
func functionsOf(t *testing.T, r starter.Runbook) string {
	t.Helper()
	return between(t, r.Script, "#!", "\nrun_script \"$@\"")
}

// expectCalls runs each key after the functions of a script, and matches its output with the value.
func expectCalls(t *testing.T, r starter.Runbook, prepare string, patterns map[string]string) {
	t.Helper()
	functions := functionsOf(t, r) + fakeInspection + prepare + "\n"
	for commands, pattern := range patterns {
		if got := bash(t, t.TempDir(), functions+commands); !regexp.MustCompile("(?s)" + pattern).MatchString(got) {
			t.Errorf("%s\nprinted %q, want %s", commands, got, pattern)
		}
	}
}

// The function ssh fails with the text of the file "error", until that is gone. An attempt in the background lasts until the test ends it.
func TestOnlyTheFirstInspectionWaitsForASilentHost(t *testing.T) {
	const slowSSH = `
		sockets=$PWD; prepare_jobs; trap stop_jobs EXIT; mkfifo answer; exec 5<>answer
		ssh() { [[ $1 != -G ]] || return 0; echo "${*: -1}" >>calls; [[ ${*: -1} != true ]] || read -r -u 5
			[[ ! -e error ]] || { cat error >&2; return 255; }; echo state unknown; }
		look() { seen=(); connect m1; echo "${seen[m1,state]} after $(grep -cx sh calls)"; }
		silent() { echo "ssh: connect to host m1 port 22: No route to host" >error; }
		attempt_begins() { until grep -qx true calls; do :; done; }
		attempt_ends() { echo >&5; wait "${job_pid[m1]}" || true; }
	`
	expectCalls(t, generate(t, "systemd", "data-lost"), slowSSH, map[string]string{
		"silent; look; look; echo ${seen[m1,ssh_error]}":                                                   "^unreachable after 1\nunreachable after 1\nssh: connect to host m1 .*",
		"silent; look; rm error; attempt_ends; look":                                                       "^unreachable after 1\nunknown after 2\n$",
		"silent; look; attempt_begins; echo 'debug1: Connection established.' >>m1.errors; rm error; look": "^unreachable after 1\nunknown after 2\n$",
		"echo Permission denied >error; look; look; jobs -r":                                               "^unreachable after 1\nunreachable after 2\n$",
	})
}

func TestTheFasterCipherIsUsedOnlyIfTheSettingsAllowIt(t *testing.T) {
	const prepare = `ssh() { printf 'user x\nciphers %s\nmacs y\n' "$allowed"; }; show() { read_ssh_settings m1 || echo "[${login[m1,ciphers]:-}]"; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"allowed=aes128-ctr,aes256-gcm@openssh.com; show": `^\[-c aes256-gcm@openssh.com,aes128-ctr,aes256-gcm@openssh.com\]`,
		"allowed=aes128-ctr; show":                        `^\[\]`,
	})
}

func TestOnlyTheLookBeforeTheFirstQuestionIsBrief(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), `answers() { echo "$port_seconds"; }`, map[string]string{
		"still_answers x; answers x; was_confirmed[q]=yes; still_answers x": "^0.3\n2\n2\n$",
	})
}

func TestCheckSaysWhichScriptToRun(t *testing.T) {
	const two = "has m1 serving revision=9; has m2 serving revision=9; "
	expectCalls(t, generate(t, "systemd", "data-lost"), "", map[string]string{
		two + "has m3 serving revision=10; advise":                                                "^$",
		two + "has m3 unreachable; advise":                                                        "replace-member.sh m3",
		two + "has m3 unknown; advise":                                                            "m3 is not known",
		two + "has m3 stopped revision=500; advise":                                               "rebuild.sh m3",
		two + "has m3 serving member_urls=http://m3:2380; advise":                                 "The cluster is split",
		two + "has m3 serving cluster=c2; advise":                                                 "different clusters",
		two + "has m3 serving; has m1 serving alarms=NOSPACE; advise":                             "free-quota.sh",
		two + "has m3 serving; has m1 serving 'alarms=NOSPACE CORRUPT'; advise":                   "alarm CORRUPT",
		"for m in m1 m2 m3; do has $m serving revision=1; done; advise":                           "has no data",
		"has m1 stopped revision=7; has m2 no-quorum revision=8; has m3 stopped; advise":          "if etcd starts on m1\\. .*rebuild the cluster from m2\\.\n$",
		"has m1 no-quorum revision=7; has m2 no-quorum revision=8; has m3 stopped; advise":        "first check the network.*rebuild.sh m2",
		two + "has m3 empty lacks=files; advise":                                                  "missing files.*run: replace-member.sh m3",
		"has m1 stopped; has m2 stopped; has m3 unreachable; advise":                              "may still serve.*restore.sh",
		"for m in m1 m2 m3; do has $m stopped bytes=7 has_log=yes; done; advise":                  "damaged on m1 m2 m3. If the data is lost, run: restore.sh",
		two + "has m3 stopped record_phase=swapping record_unfinished=restore.sh; advise":         "replace-member.sh m3",
		"for m in m1 m2 m3; do has $m stopped revision=9 record_phase=stopping; done; advise":     "To give that run up",
		"has m1 stopped revision=9 record_phase=stopping; has m2 stopped; has m3 stopped; advise": "To finish it, run: \n$",
		"for m in m1 m2 m3; do has $m unreachable; done; advise":                                  "may be healthy",
	})
}

// source describes a snapshot of the built-in cluster.
const source = `source_name=snap source_revision=500 source_bytes=1 source_ids='a1 a2 a3' source_names=${name[m1]} source_urls=${peer_url[m1]}
	hosts=(m1); answers() { false; }
	ask() { review_source m1; confirm_new_cluster Restore? m1; }`

func TestOnlyAClusterThatIsBehindIsStopped(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), source, map[string]string{
		"has m1 stopped; has m2 stopped; left_out=(m2); ask":     "asked for yes.*asked for fenced\n$",
		"has m1 serving revision=1; ask":                         "is behind.*asked for yes\n$",
		"has m1 serving revision=499; ask":                       "is behind.*asked for stop\n$",
		"has m1 serving revision=500; ask":                       "exit status 77",
		"has m1 serving revision=499; source_names=other; ask":   "exit status 77",
		"has m1 serving; ask":                                    "exit status 77",
		"has m1 serving revision=600 record_phase=stopping; ask": "is unfinished on m1.*exit status 1$",
		"has m1 serving revision=600; undoes=yes; ask":           "asked for stop\n$",
	})
}

func TestNewerAndForeignDataNeedTheirOwnWords(t *testing.T) {
	const restored = "record_restored_revision=7000 record_source_revision=100 'record_source_ids=a1 a2' member_ids=b1"
	expectCalls(t, generate(t, "systemd", "data-lost"), source, map[string]string{
		"has m1 stopped revision=500; ask":                     "^Check.*asked for yes\n$",
		"has m1 no-quorum revision=501; ask":                   "NEWER data.*rebuild.sh m1.*asked for discard",
		"has m1 stopped revision=9 member_ids=b1; ask":         "another history.*asked for discard",
		"has m1 stopped revision=420 member_ids=a1; ask":       "another history.*asked for discard",
		"has m1 stopped; source_names=staging; ask":            "asked for foreign",
		"has m1 stopped; source_urls=http://staging:2380; ask": "asked for foreign",
		"has m1 stopped revision=7000 " + restored + "; ask":   "^Check.*asked for yes\n$",
		"has m1 stopped revision=7003 " + restored + "; ask":   "older than snap.* 3 NEWER writes.\nasked for discard",
	})
}

func TestASurvivorThatHasLostItsDataIsNotCopied(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "quorum-lost"), source+"; step() { :; }; survivor=m1", map[string]string{
		"has m1 stopped revision=501; stop_cluster": "^Stopping etcd on m1.\n$",
		"has m1 stopped revision=1; stop_cluster":   "m1 has lost data since you confirmed",
	})
}

func TestJobsReportTheirStatus(t *testing.T) {
	const prepare = `prepare_jobs; ends() { return "$1"; }; hangs() { sleep 600 & wait; }
		run() { start_jobs "0 3" "$1"; await_jobs "$2" it; echo "${job_status[0]} ${job_status[3]}"; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"run ends 60":                     "0 3\n$",
		"trap 'set +e; run ends 60' EXIT": "0 3\n$",
		"run hangs 2":                     "124 124\n$",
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

func TestOnlyAVerifiedClusterIsASuccess(t *testing.T) {
	const (
		prepare = "inspect() { :; }; try_step() { :; }; for m in m1 m2 m3; do has $m serving revision=50 bytes=10; done"
		verify  = "; verify 50 a1 m1 m2 m3; echo passed"
	)
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		":" + verify:                                   "passed",
		"seen[m2,revision]=" + verify:                  "m2: cannot read etcd's /metrics.*exit status 1",
		"seen[m3,cluster]=" + verify:                   "m3: cannot read etcd's /metrics.*exit status 1",
		"seen[m3,cluster]=c2" + verify:                 "different clusters.*exit status 1",
		"seen[m2,revision]=49" + verify:                "m2: etcd does not serve the data.*exit status 1",
		"seen[m2,member_ids]=b1" + verify:              "m2: etcd does not serve the data.*exit status 1",
		"seen[m2,member_urls]=http://m2:2380" + verify: "is split.*exit status 1",
		"seen[m3,quota_bytes]=10" + verify:             "exceeded its quota: m3.*exit status 1",
		"seen[m3,next_quota_bytes]=10" + verify:        "m3: the database exceeds.*exit status 1",
		"seen[m1,defects]='no key'" + verify:           "PROBLEM: m1: no key.*exit status 1",
		"seen[m1,is_blocked]=yes" + verify:             "proxy would keep it.*exit status 1",
		"try_step() { false; }" + verify:               "the test write failed.*exit status 1",
	})
}

func TestAHostsReportStaysText(t *testing.T) {
	expectCalls(t, generate(t, "systemd", "data-lost"), `printf '%s\n' 'revision a[$(echo ran >&2)]1' 'keys 12' >m1.out`, map[string]string{
		`has m1 stopped; read_report m1; summarize; echo "${seen[m1,revision]}/${seen[m1,keys]}"`: "^/12\n$",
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

// The stand-in for age removes a prefix. Like age, it may report damage only after it has printed all that tar reads.
func TestAnEncryptedBackupIsUsedOnlyIfAllOfItIsDecrypted(t *testing.T) {
	const (
		prepare = `mkdir tmp; scratch=$PWD/tmp; prepare_jobs; head -c 16416 /dev/urandom >db; touch files.tar.gz key; age_identity=key
			age() { tail -c +5 && [[ ! -e damaged ]]; }
			encrypt() { { printf age-; cat; } >given; }`
		open    = `; snapshot=given; decrypt given; unpack given; cmp "$snapshot" db && echo "same, files: $has_host_files"`
		archive = "tar -c files.tar.gz db"
		refused = "cannot decrypt given .* Nothing was changed.\nexit status 1$"
	)
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		archive + " | encrypt" + open: "same, files: yes\n$",
		archive + ` | encrypt; snapshot=given; decrypt given; cmp "$snapshot" db && echo one pass`: "one pass\n$",
		"{ " + archive + "; head -c 300000 /dev/zero; } | encrypt" + open:                          "same, files: yes\n$",
		"encrypt <db" + open:                 "same, files: \n$",
		archive + " | gzip | encrypt" + open: "gzip.*same, files: yes\n$",

		"touch damaged; " + archive + " | encrypt" + open:        refused,
		"touch damaged; encrypt <db" + open:                      refused,
		archive + " >whole; head -c 9000 whole | encrypt" + open: refused,
		"age() { return 1; }; encrypt <db" + open:                refused,
		"cp db other; tar -c db other | encrypt" + open:          "exactly one snapshot, but has 2",
		"encrypt </dev/null" + open:                              "not a complete etcd snapshot",
	})
}

func TestLoginIsLeftToSSH(t *testing.T) {
	const show = `ssh() { echo "$*"; }; `
	expectCalls(t, generate(t, samples+"tls", "data-lost"), show, map[string]string{
		"run_ssh db-1 true; cat db-1.out":                               `(^|\n)-T( -o (BatchMode|ConnectTimeout|ServerAliveInterval)=\w+)+ db-1 true`,
		"ssh_options='-l ann -p 2201'; run_ssh db-1 true; cat db-1.out": " -l ann -p 2201 db-1 ",
	})
}

func TestAKeyInPlaceOfItsPathIsNotShown(t *testing.T) {
	const refusal = `^error: an argument is a private key[^1]*exit status 1$`
	expectCalls(t, generate(t, "systemd", "data-lost"), "main() { echo ran; }", map[string]string{
		"run_script --age-identity AGE-SECRET-KEY-1QQQQ latest.db":                refusal,
		"run_script --age-identity=$'# created: today\\nAGE-SECRET-KEY-PQ-1QQQQ'": refusal,
		"run_script AGE-SECRET-KEY-1QQQQ":                                         refusal,
	})
}

func TestOnlyTheNamedMembersLeave(t *testing.T) {
	const prepare = `answers() { [[ $1 == *m1* ]]; }
		has m1 serving; has m3 stopped; contact=m2
		has m2 serving 'member_names=etcd1 etcd2 etcd3' "member_urls=$(echo http://m{1,2,3}:2380)"
		plan() { read_options "$@"; choose_targets "${arguments[@]}"; sort_members; check_former_hosts; require_no_problems; echo "${leaving[*]} for ${targets[*]}."; }`
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"plan m3":              "^a3 for m3",
		"plan m3 m3":           "^a3 for m3",
		"plan m3 m4":           "^a3 for m4",
		"plan --without m3":    `^a3 for \.`,
		"plan --without etcd3": `^a3 for \.`,
		"seen[m2,alarms]=CORRUPT; hosts=(m2 m3); plan m3": "one that this script does not know",
		"plan m2":                               "m3 does not serve either",
		"has m3 serving cluster=c2; plan m3 m4": "m3 serves another cluster",
		"plan m2,m3":                            "only 1 of the 3 members",
		"plan m2 m3":                            "m3 is not a new host",
		"plan m3,m3":                            "named twice",
		"plan --without m1":                     "but it still runs",
		"plan --without m9":                     "m9 is neither a host nor a member",
	})
}

func TestAHostThatWasLeftOutMayHaveNewerData(t *testing.T) {
	const (
		prepare = `has m1 serving revision=7005 member_urls=http://m1:2380 record_restored_revision=7000 record_source_revision=100 'record_source_ids=b1 b2'
			contact=m1 others=(m1)`
		ask = "; has_other_writes m3 && echo newer || echo older"
	)
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"has m3 stopped revision=100 'member_ids=b1 b2'" + ask:                         "^older",
		"has m3 stopped revision=101 'member_ids=b1 b2'" + ask:                         "^newer",
		"has m3 stopped revision=50 member_ids=c1" + ask:                               "^newer",
		"has m3 stopped revision=7004" + ask:                                           "^newer",
		"has m3 stopped revision=7004 is_blocked=yes record_staying_ids=a1" + ask:      "^older",
		"has m3 stopped revision=7004 record_staying_ids=a1" + ask:                     "^newer",
		"has m3 stopped revision=7004 is_blocked=yes 'record_staying_ids=a1 a9'" + ask: "^newer",
		"has m3 stopped revision=7005; seen[m1,member_urls]=http://m3:2380" + ask:      "^older",
		"has m3 serving revision=1 cluster=c2" + ask:                                   "^older",
		"has m3 serving revision=2 cluster=c2" + ask:                                   "^newer",
	})
}

func TestASecondRunAsksAboutWhatHasChanged(t *testing.T) {
	const prepare = `for f in inspect step claim verify_new_cluster; do eval "$f() { :; }"; done
		start_cluster() { echo started; }; answers() { false; }; source_id=s
		has m2 stopped; has m3 stopped
		has m1 stopped revision=9 staged_revision=7000 record_{phase=swapping,source=s,hosts=m1,restored_revision=7000,source_revision=9,source_ids='a1 a2'}`
	expectCalls(t, generate(t, "systemd", "quorum-lost"), prepare, map[string]string{
		"finish_earlier_run Finish?":                              "^Check.*asked for yes.*asked for fenced.*started",
		"has m1 stopped revision=10; finish_earlier_run Finish?":  "asked for discard",
		"seen[m1,staged_revision]=; finish_earlier_run Finish?":   "starts over.\n$",
		"answers() { answering=$1; }; finish_earlier_run Finish?": "^PROBLEM: etcd still runs.*exit status 1",
	})
}

func TestAMemberThatStaysFullIsNoSuccess(t *testing.T) {
	const (
		prepare = "claim() { :; }; verify() { :; }; finish() { :; }; has m1 serving revision=9 alarms=NOSPACE; has m2 serving"
		free    = "; review_quota; verify_quota"
	)
	expectCalls(t, generate(t, "systemd", "quota-exceeded"), prepare, map[string]string{
		"has m3 serving" + free: "accepts writes again",
		"has m3 serving bytes=9 quota_bytes=; has_free_quota m3 && echo no quota": "^no quota",
		"has m3 unreachable" + free: "m3 may raise it again.*exit status 1",
	})
}

func TestHelpEndsAScriptEvenIfItCannotBePrinted(t *testing.T) {
	readOptions := between(t, generate(t, "systemd", "data-lost").Script, "read_options() {", "\n}\n") + "\n}\n"
	if got := bash(t, ".", readOptions+"is_among() { :; }; usage() { false; }; read_options --help; echo continued"); got != "exit status 1" {
		t.Errorf("got %q, want only the status 1", got)
	}
}
