package starter_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// expectJobCalls is expectCalls for the functions of backup.sh. Programs in ./bin come first.
func expectJobCalls(t *testing.T, prepare string, patterns map[string]string) {
	t.Helper()
	functions := jobFunctions(t) + "mkdir bin store; PATH=$PWD/bin:$PATH destination=$PWD/store cluster_id=" + production + "\n" + prepare + "\n"
	for commands, pattern := range patterns {
		if got := bash(t, t.TempDir(), functions+commands); !regexp.MustCompile("(?s)" + pattern).MatchString(got) {
			t.Errorf("%s\nprinted %q, want %s", commands, got, pattern)
		}
	}
}

// standIn defines `program NAME COMMANDS`, which puts a script into ./bin.
const standIn = `program() { printf '#!/bin/bash\n%s\n' "$2" >"bin/$1"; chmod +x "bin/$1"; }; `

// harness/cli/testdata/starters/backup/job.sh has the real etcdutl, and a damaged page.
func TestTheJobAcceptsOnlyASnapshotThatEtcdHasRead(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty.db")
	newStore(t).save(empty, 0)
	prepare := standIn + "etcdutl=etcdutl; cp " + backupsOfADeletion(t) + `/a.db snapshot.db; program etcdutl 'echo {\"revision\":6}'`
	const verify = "; verify_snapshot; echo accepted"
	isEmpty := "cp " + empty + " snapshot.db"
	expectJobCalls(t, prepare, map[string]string{
		":" + verify: "^accepted",
		"program etcdutl 'echo panic: bad page; echo stack; exit 2'" + verify: "^panic: bad page\nerror: .* run: replace-member.sh m1\nexit status 1$",
		"program etcdutl 'echo Usage'" + verify:                               "cannot be read.*exit status 1$", // as etcdctl 3.6 does

		isEmpty + verify: "^accepted",
		isEmpty + "; touch store/etcd-20300101T000000Z-r1-$cluster_id-m2.tar.age" + verify:  "^accepted",
		isEmpty + "; touch store/etcd-20300101T000000Z-r10-$cluster_id-m2.tar.age" + verify: "has no data.*exit status 1$",
		isEmpty + "; touch store/etcd-20300101T000000Z-m2.tar.age" + verify:                 "has no data.*exit status 1$",
	})
}

func TestTheArchiveHasTheFilesThatTheUnitsName(t *testing.T) {
	const prepare = `unit='' data_dir=$PWD/data; mkdir -p data/member/snap
		systemctl() {
			case $* in
				*OnFailure*) echo OnFailure=page.service ;;
				*DropInPaths*) echo "DropInPaths=$PWD/${*: -1}.conf" ;;
			esac
		}
		touch etcd-backup.timer.conf empty "$HOSTNAME.env" job.log data/member/snap/db; printf '\0\1' >key.der; cp /bin/true program
		echo "ExecStartPre=$PWD/program $PWD/key.der $PWD/empty $PWD/job.log $PWD/data/member/snap/db" >etcd-backup.service.conf
		echo "EnvironmentFile=$PWD/%H.env" >page.service.conf`
	expectJobCalls(t, prepare, map[string]string{
		`list_files | sed -n "s|^$PWD/||p" | sed "s/^$HOSTNAME.env/host.env/" | sort -u | xargs`: "^empty etcd-backup.service.conf " +
			"etcd-backup.timer.conf host.env key.der page.service.conf\n$",
	})
}

func TestTheInstallersTestFindsABucketThatForbidsOverwriting(t *testing.T) {
	const prepare = `destination=s3://b/etcd keep=all; print_archive() { echo archive; }
		run_s3() {
			[[ $1 != ls ]] || ls -A store | sed 's/^/day time 1 /'
			[[ $1 == cp ]] || return 0
			if [[ $4 == - ]]; then cat "store/${3##*/}"; else [[ -z $locked || ! -e store/${4##*/} ]] && cp "$3" "store/${4##*/}"; fi
		}`
	expectJobCalls(t, prepare, map[string]string{
		"try_destination beginning; echo accepted":             "accepted\n$",
		"locked=yes; try_destination beginning; echo accepted": "must overwrite.*exit status 1$",

		// An earlier test has left its file.
		"try_destination beginning; try_destination beginning; echo accepted":              "accepted\n$",
		"locked=yes; (try_destination beginning) &>/dev/null || try_destination beginning": "^error: the job must overwrite.*exit status 1$",
	})
}

func TestTheScriptsWorkWithTheCoreutilsOfUbuntu(t *testing.T) {
	// Each stand-in refuses what uutils lacks, or does slowly.
	prepare := standIn + `for refused in 'df -m' 'od -j'; do
			program ${refused% *} "[[ \$* != *${refused#* }\ * ]] && exec $(command -v ${refused% *}) \"\$@\""
		done; hash -r
		db=` + backupsOfADeletion(t) + `/a.db; run_etcdctl() { :; }`
	expectJobCalls(t, prepare, map[string]string{
		"save_snapshot; echo saved":              "^saved\n$",
		`read_database "$db"; echo $db_revision`: "^6\n$",

		`program sync 'echo "$@"'; sync_destination >&2`:                 "^-d /",
		`program sync '[[ $1 != -d ]]'; flush store && echo before 8.24`: "^before 8.24\n$",
	})
}

func TestAFileAndItsDirectoryKeepTheirACLs(t *testing.T) {
	if output, err := exec.Command("setfacl", "-m", "u:daemon:rx", t.TempDir()).CombinedOutput(); err != nil {
		t.Skipf("setfacl is missing, or the file system has no ACLs: %v %s", err, output)
	}
	dir := t.TempDir()
	NewWithT(t).Expect(bash(t, dir, jobFunctions(t)+`
		(umask 077; mkdir pki; touch pki/key); setfacl -m u:daemon:rx pki pki/key
		list_with_parents "$PWD/pki/key" >names; copy_files; rm -r pki`)).To(BeEmpty())
	got := inDataDir(t, dir, `
		host_files_path() { echo "$PWD"; }; check_future_settings() { :; }
		check_host_files; install_path "$PWD/pki"; install_path "$PWD/pki/key"; getfacl -c pki pki/key`)
	if strings.Count(got, "user:daemon:r-x\ngroup::---\n") != 2 {
		t.Errorf("got the ACLs\n%s\nwant both as they were", got)
	}
}

// withKeys has a stand-in for age. An encrypted file begins with "age-" and one letter, and a key is that letter.
const withKeys = `
	age() {
		local wanted
		[[ $1 == --decrypt ]] || { printf age-n; return; }
		read -rn 5 wanted
		[[ $(for file; do [[ $file == --* ]] || cat "$file"; done) == *"${wanted#age-}"* ]] && cat
	}
	echo o >old.key; echo n >new.key; mkdir store
	# archive DAY HOST KEY SNAPSHOT
	archive() {
		cp "$from/$4" snapshot.db; [[ -e files.tar.gz ]] || touch files.tar.gz
		made=etcd-2030010$1T000000Z-r6-00000000000000a1-$2.tar.age
		{ printf "age-$3"; tar -c files.tar.gz snapshot.db; } >"store/$made"
	}
	`

// withStoredArchives has a healthy cluster, and an archive of each member. inBucket COMMAND moves the destination into S3, where
// that command is the download. nightly prints what cron would mail.
func withStoredArchives(t *testing.T) string {
	t.Helper()
	return withKeys + "from=" + backupsOfADeletion(t) + `
		for f in try_step backup_setting inspect show_hosts check_members find_undeclared_patroni; do eval "$f() { :; }"; done
		prepare_jobs; backups_use_age=yes checks_only=yes day=1; choose_key new.key
		for m in m1 m2 m3; do
			archive $((day++)) $m n a.db
			has $m serving revision=9 cluster=a1 "destination=$PWD/store" "last_saved=$made" "last_backup=as $made" \
				backup_{job=succeeded,minutes=1,timer=active} public_keys=age1n
		done
		inBucket() {
			download=$1; for m in m1 m2 m3; do seen[$m,destination]=s3://b; done
			aws() { if [[ $2 == ls ]]; then ls store | sed 's/^/day time 1 /'; else eval "$download"; fi; }
		}
		nightly() { check >/dev/null; }`
}

func TestCheckReadsEachMembersNewestArchive(t *testing.T) {
	t.Parallel()
	expectCalls(t, generate(t, "systemd", "data-lost"), withStoredArchives(t), map[string]string{
		"check":   `Reading \S+-m1.tar.age.*Reading \S+-m2.tar.age.*Reading \S+-m3.tar.age.*One cluster serves`,
		"nightly": "^$",

		"truncate -s 20000 store/$made; nightly":                                 "^PROBLEM: m3: .* cannot be restored.*exit status 1$",
		"truncate -s 20000 store/*m1*; nightly":                                  "^PROBLEM: m1: .* cannot be restored[^\n]*\nerror.*exit status 1$",
		"truncate -s 0 store/*; nightly":                                         "^PROBLEM: m1: .*PROBLEM: m2: .*PROBLEM: m3: .*exit status 1$",
		"archive 2 m2 o a.db; nightly":                                           "^PROBLEM: m2: .* wrong key.*exit status 1$",
		"archive 0 m2 o a.db; nightly":                                           "^$",
		"touch store/etcd-20300109T000000Z-00000000000000b1-m2.tar.age; nightly": "^$", // of a copy

		`inBucket 'cp "store/${4##*/}" "$5"'; nightly`:             "^$",
		`inBucket 'head -c 20000 "store/${4##*/}" >"$5"'; nightly`: `PROBLEM: m1: .*cannot decrypt s3://b/\S+-m1.tar.age.*exit status 1$`,

		"rm store/*; nightly":                "^PROBLEM: m1: its last archive is gone.*has no archive.*exit status 1$",
		"rm store/*m3*; check":               "WARNING: m3: its last archive is gone.*-m2.tar.age.*One cluster serves",
		"has m1 serving cluster=b1; nightly": "PROBLEM: no archive has this cluster's ID.*exit status 1$",
	})
}

func TestCheckAdvisesFirstAndThenDownloadsNothing(t *testing.T) {
	t.Parallel()
	const prepare = `; inBucket 'touch downloaded'; trap '[[ ! -e downloaded ]] || echo AFTER A DOWNLOAD' EXIT
		show_evidence() { :; }; describe_quota() { echo full; }`
	const failed = "error: the checks have failed[^\n]*\nexit status 1$"
	expectCalls(t, generate(t, "systemd", "data-lost"), withStoredArchives(t)+prepare, map[string]string{
		"has m1 serving revision=9 cluster=a1 alarms=NOSPACE; check": "^PROBLEM: [^\n]*run: free-quota.sh\n.*" + failed,
		"has m1 serving revision=9 cluster=a1 alarms=CORRUPT; check": "^PROBLEM: [^\n]*run: replace-member.sh --compare\n.*" + failed,
		"has m2 stopped; check":                   "^PROBLEM: [^\n]*run: replace-member.sh m2\n.*The newest archive is s3.*" + failed,
		"add_problem m3 a.crt has expired; check": "PROBLEM: m3: a.crt has expired\n" + failed,
	})
}

func TestCheckWarnsIfItCannotReadAnArchive(t *testing.T) {
	t.Parallel()
	cases := map[string]string{}
	for obstacle, warning := range map[string]string{
		"chosen_keys=() age_identity=absent":  "No archive was read, because absent is missing",
		"chosen_keys=() age_identity=new.key": "No archive was read, because new.key is .*protected",
		"check_backup_tools() { :; }; unset -f age; mkdir bin; ln -s /usr/bin/* bin; rm -f bin/age; PATH=$PWD/bin": "No archive was read, because .* lacks age",
		"inBucket 'echo AccessDenied >&2; false'":         "m3 was not read.*AccessDenied",
		"inBucket 'exec sleep 900'; hosts=(m3) timeout=2": "m3 was not read.*timed out",
		"rm store/$made; mkdir store/$made":               "m3 was not read",
	} {
		cases[obstacle+"; nightly"] = "^WARNING: .*" + warning + ".*warn_of_unread_archives=no[^\n]*\n$"
		cases[obstacle+"; warn_of_unread_archives=no; nightly"] = "^$"
	}
	cases["warn_of_unread_archives=no; truncate -s 20000 store/$made; nightly"] = "^PROBLEM: m3: .*exit status 1$"
	expectCalls(t, generate(t, "systemd", "data-lost"), withStoredArchives(t), cases)
}

func TestTheListUsesEveryKey(t *testing.T) {
	t.Parallel()
	prepare := withKeys + "from=" + backupsOfADeletion(t) + `; archive 1 m1 o a.db; archive 2 m1 n b.db
		list() { run_script --list --prefix /app/ store "$@"; }`
	const both = ` 3 +store/etcd-20300102\S+\n[^\n]* store/etcd-20300101\S+\n\nChoose`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"list --age-identity old.key --age-identity new.key":     both,
		"list --age-identity <(echo o) --age-identity new.key":   both,
		"list --age-identity <(echo o) --age-identity <(echo n)": both,
		"list --age-identity absent --age-identity new.key":      "but absent is missing",
		"list --age-identity new.key":                            "needs the old one.*WARNING: 1 of 2 backups could not be read[^\n]*\nChoose",
	})
}

func TestTheInstallerSaysToKeepTheOldKey(t *testing.T) {
	u, runbooks := withEarlierJob(t)
	cluster, err := os.Getwd()
	u.Expect(err).NotTo(HaveOccurred())
	u.update(runbooks) // adds the installer
	write(t, runbooks+"/backup.conf", "destination=/mnt/ours\npublic_keys='age1b age1a'\n")
	write(t, runbooks+"/key", "")
	functions := between(t, u.filesIn(os.DirFS(runbooks))["install-backup.sh"], "#!", "\nrun_script")
	write(t, runbooks+"/install-backup.sh", functions+`
		for f in age connect try_step test_job_on install_job_on; do eval "$f() { :; }"; done
		for host in a b c; do seen[$host,public_keys]=$1 seen[$host,state]=serving; done
		scratch=$2 age_identity=${0%/*}/key; main`)
	write(t, runbooks+"/../firedrill.yaml", "cluster: '"+cluster+"' # ours\n")
	for installed, isChanged := range map[string]bool{"": false, "age1a age1b ": false, "age1a ": true, "age1old ": true} {
		got := bash(t, ".", `bash "$@"`, runbooks+"/install-backup.sh", installed, t.TempDir())
		if strings.Contains(got, "Keep the old private key") != isChanged || !strings.Contains(got, "is installed on a b c") {
			t.Errorf("after %q: got %q, want the advice: %t", installed, got, isChanged)
		}
	}
}

func TestARecoveryEndsWithABackup(t *testing.T) {
	const prepare = `prepare_jobs; verified=(m1 m2) backups_use_age=yes; start_clients() { :; }; clients=stopped
		eval "$(host_library | sed -n '/^run_backup_job()/,/^}/p; /^start_backup_job()/,/^}/p')"
		call() { [[ $2 != run_backup_job ]] || (host=$1 "$2") >"$1.out" 2>"$1.errors"; }; touch m1.out m2.out
		journalctl() { echo the disk is full; }
		systemctl() { [[ $1 != "$fails" || $host == m1 ]] && echo "$host $*" >>calls; }; fails=''; touch calls
		end() { finish; echo "status $?"; grep -v is-enabled calls | sort; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"end":                   "start_clients.*Taking a backup.*status 0\nm1 restart etcd-backup.service\nm2 restart etcd-backup.service\n$",
		"fails=restart; end":    "m2: the disk is full.*WARNING: The backup has failed on m2.*status 0\nm1 restart",
		"fails=is-enabled; end": "m2: .* run install-backup.sh.*status 0\nm1 restart[^\n]*\n$",

		"omits_backup_job=yes; finish; cat calls": "^Running start_clients.\n$",
	})
}

func TestARestoreListsTheFilesThatDifferBeforeItAsks(t *testing.T) {
	t.Parallel()
	prepare := withKeys + "from=" + backupsOfADeletion(t) + `
		prepare_jobs; age_identity=new.key has_host_files=yes; as_root() { "${@:2}" >"$1.out" 2>"$1.errors"; }
		for m in m1 m2; do
			mkdir $m; echo first | tee $m/{at-rest.yaml,signing.txt,gone} >/dev/null
			tar -czf files.tar.gz -C / ".$PWD/$m"; archive 1 $m n a.db; has $m serving
		done
		hosts=(m1 m2); review() { set_up_empty_hosts "store/$made"; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"touch -d yesterday m1/*; review":     "^$",
		"echo other >m1/at-rest.yaml; review": "^WARNING: These files of m1 differ from those in \\S+-m1.tar.age:\n  /\\S+/m1/at-rest.yaml\nThe restore",
		"echo second >m2/signing.txt; review": "^WARNING: These files of m2 [^\n]*\n  /\\S+/m2/signing.txt\nThe restore",
		"rm m2/gone; review":                  "\n  /\\S+/m2/gone\n",
		"rm store/*m1*; review":               "^The files of m1 were not compared[^\n]*\n$",
	})
}

func TestTheStepsAfterARenamedMemberAreCommands(t *testing.T) {
	const prepare = `for f in have_same_data verify finish; do eval "$f() { :; }"; done
		has m1 serving revision=9 version=3.6.0 "member_urls=$(echo http://m{1,2,4}:2380)"; has m2 serving revision=9; contact=m1 others=(m1 m2 m4)
		replace() { choose_targets m3 m4; has m4 serving; cluster_revision=9; verify_replacement; }`
	expectCalls(t, generate(t, "systemd", "member-lost"), prepare, map[string]string{
		"replace":                               "run: firedrill cluster diff --update m4; firedrill runbook update\n",
		"ssh_options='-l ann -p 2201'; replace": "--update --ssh-arg=-p2201 ann@m4;",

		"has m3 unreachable; unknown_members=(http://m4:2380); advise": "^Other members .* run: firedrill cluster diff --update",
	})
}
