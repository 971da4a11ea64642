package starter_test

import "testing"

// withSharedKey has three hosts, each with its files in a directory of its name. They share key.yaml, and each has its own
// node.crt and HOST.conf. The steps happen at a minute of one hour. install prints "installed" if it gets that far.
const withSharedKey = withKeys + `
	prepare_jobs; age_identity=new.key; exec 2>&1; export TZ=UTC0
	for f in review_again require_usable_source confirm_losses_first claim choose_scheduled_hosts send_files try_step backup_setting; do
		eval "$f() { :; }"
	done
	confirm() { [[ -z ${2:-} ]] || echo "asked for $2"; }; say() { [[ $1 != WARNING* ]] || echo "$*"; }; list_changed_files() { false; }
	step() { [[ $2 != block_start ]] || { echo installed; exit; }; }
	require_cluster_to_join() { contact=m1 others=(m1 m3) joining=(m2); }
	as_root() { (cd "$1"; cd() { :; }; export -f cd; "${@:2}") >"$1.out" 2>"$1.errors"; }
	read_on_host() { "${@:3}" "${1/:/}" >"$2"; }

	# put MINUTE FILE TEXT HOST...
	put() { for m in "${@:4}"; do mkdir -p $m/etc; echo "$3" >$m/etc/$2; touch -d "2030-01-01 00:$1" $m/etc/$2; done; }
	at() { echo "store/etcd-20300101T00${1}00Z-r6-00000000000000a1-$2.tar.age"; }
	# job MINUTE HOST...
	job() { for m in "${@:2}"; do tar -czf files.tar.gz -C $m .; { printf age-n; tar -c files.tar.gz; } >"$(at $1 $m)"; done; }
	reinstall() { for m; do rm -r $m/etc; has $m stopped cluster=a1 lacks=files; done; }
	install() { set_up_empty_hosts "$@" | grep -v ' gets its settings'; }
	restore() { mkdir .archive; tail -c +6 "$1" | tar -xC .archive; has_host_files=yes snapshot=file source_name=$1; install "$1"; }
	for m in m1 m2 m3; do
		put 00 key.yaml 1 $m; put 00 node.crt $m $m; put 00 $m.conf own $m; has $m stopped cluster=a1 revision=9 "destination=$PWD/store"
	done
	rotate() { put "$1" key.yaml "${2:-2}" m1 m2 m3; }
	`

const (
	namesTheKey    = "^WARNING: These files for m2, [^\n]*\n  /etc/key.yaml\n[^/].*asked for anyway\ninstalled\n$"
	raisesNoAlarm  = "^installed\n$"
	keyBetweenJobs = "job 10 m2 m3; rotate 20; job 30 m1; "
)

func TestAFileThatChangedBetweenTwoTurnsIsNamedBeforeItIsInstalled(t *testing.T) {
	t.Parallel()
	const restore = "; restore $(at 30 m1)"
	expectCalls(t, generate(t, "systemd", "data-lost"), withSharedKey, map[string]string{
		keyBetweenJobs + "reinstall m2" + restore:                               namesTheKey,
		keyBetweenJobs + "reinstall m1 m2 m3" + restore:                         "for m2, .*/etc/key.yaml.*for m3, .*/etc/key.yaml.*asked for anyway\ninstalled\n$",
		keyBetweenJobs + "reinstall m2; leave_out m3; usable=(m1 m2)" + restore: namesTheKey,

		"job 10 m2; rotate 20; job 30 m1 m3; reinstall m1 m2 m3" + restore:                namesTheKey,
		"job 30 m1 m3; rotate 40; job 50 m2; reinstall m1 m2 m3" + restore:                namesTheKey,
		"job 10 m2; rotate 20; job 30 m1; rotate 40 3; job 50 m3; reinstall m2" + restore: namesTheKey,
		// The key is changed on one host after another.
		"job 05 m3; put 06 key.yaml 2 m1; job 08 m1; job 10 m2; put 20 key.yaml 2 m2 m3; job 30 m1; reinstall m2" + restore: namesTheKey,
		// The new key has kept an old time, and no third host can tell.
		"job 05 m1; job 10 m2; rotate 00; job 30 m1; hosts=(m1 m2) usable=(m1 m2); reinstall m1 m2" + restore: namesTheKey,

		"job 10 m2 m3; put 20 new.key 1 m1 m2 m3; job 30 m1; reinstall m2" + restore:                                             "for m2, [^\n]*\n  /etc/new.key \\(missing\\)\n.*asked for anyway",
		"job 10 m2; rotate 20; job 30 m1 m2 m3; reinstall m2; chosen_archive=$(at 10 m2)" + restore:                              namesTheKey,
		"job 30 m2; rotate 40; job 50 m2; hosts=(m2) usable=(m2); reinstall m2; chosen_archive=$(at 50 m2); restore $(at 30 m2)": namesTheKey,

		`mkdir -p m1/opt/etcd-backup; echo "host='m1'" >m1/opt/etcd-backup/facts.bash; ` + keyBetweenJobs +
			"mv $(at 30 m1) store/latest; reinstall m2; restore store/latest": "for m2, [^\n]*\n  /etc/key.yaml\n[^/].*asked for anyway",
	})
}

func TestAFileThatRightlyDiffersBetweenHostsRaisesNoAlarm(t *testing.T) {
	t.Parallel()
	const restore = "; job 30 m1; reinstall m2; restore $(at 30 m1)"
	expectCalls(t, generate(t, "systemd", "data-lost"), withSharedKey, map[string]string{
		"job 10 m2 m3" + restore: raisesNoAlarm,
		"job 05 m1; job 10 m2 m3; for m in m1 m2 m3; do put 20 node.crt new-$m $m; done" + restore: raisesNoAlarm,
		"job 10 m2 m3; put 20 only-here 1 m1" + restore:                                            raisesNoAlarm,

		"put 00 role backup m2 m3; put 00 role master m1; job 10 m2 m3" + restore:                                   raisesNoAlarm,
		"put 00 role backup m1 m3; job 10 m2 m3" + restore:                                                          raisesNoAlarm,
		"put 00 role backup m2 m3; put 00 role master m1; job 05 m1; job 10 m2 m3; put 20 role master m1" + restore: raisesNoAlarm,

		"job 10 m2 m3; put 20 passwd new m1 m2 m3" + restore:                                    raisesNoAlarm,
		"put 00 client.crt 1 m1 m3; job 30 m1 m3; job 31 m2; reinstall m2; restore $(at 30 m1)": raisesNoAlarm,

		// The data is from before the change too.
		"job 10 m1 m2 m3; rotate 20; reinstall m2; restore $(at 10 m1)": raisesNoAlarm,
	})
}

func TestFilesAreComparedWithAHostThatHasTheData(t *testing.T) {
	t.Parallel()
	for disaster, prepare := range map[string]string{"member-lost": "targets=(m2)", "quorum-lost": "survivor=m1"} {
		expectCalls(t, generate(t, "systemd", disaster), withSharedKey+prepare, map[string]string{
			"job 10 m2; job 15 m1 m3; rotate 20; reinstall m2; install":                         namesTheKey,
			"job 05 m1 m3; job 10 m2; rotate 00; reinstall m2; install":                         namesTheKey,
			"rotate 05; job 10 m1 m2 m3; put 20 node.crt new m1; reinstall m2; install":         raisesNoAlarm,
			"put 00 role master m2; put 00 role backup m1 m3; job 10 m2; reinstall m2; install": raisesNoAlarm,

			"job 10 m1 m2 m3; reinstall m2; as_root() { echo gone >$1.errors; false; }; install": "^WARNING: .* not compared.*m1: gone.*installed\n$",
		})
	}

	// The survivor has kept only its data.
	expectCalls(t, generate(t, "systemd", "quorum-lost"), withSharedKey+"survivor=m2", map[string]string{
		"job 10 m1 m2 m3; rotate 20; reinstall m2; install":               namesTheKey,
		"job 10 m2; rotate 20; job 30 m1 m3; reinstall m1 m2 m3; install": namesTheKey,
	})
}
