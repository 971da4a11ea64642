package starter_test

import (
	"strings"
	"testing"
)

func TestAFinishedRecoverySaysSoAtEveryExit(t *testing.T) {
	const (
		prepare = `verified=(m1) backups_use_age=yes; main() { finish; }; backup() { :; }
			call() { touch "$scratch/$1".{out,errors}; [[ $2 != run_backup_job ]] || backup; }
			hangs_until() { eval "backup() { kill -$1 \$\$; sleep 600 & wait; }"; }`
		finished = "The recovery is finished. Do not run this command again."
		hung     = finished + " Only its backup may be missing: on m1, [^\n]*\nsignal: "
	)
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"run_script":                      finished + "\n$",
		"backup() { false; }; run_script": "The backup has failed on m1.*" + finished + "\n$",
		"hangs_until TERM; run_script":    hung + "terminated$",

		"main() { finish; die later; }; run_script": finished + "\nexit status 1$",
		"step() { die lost; }; run_script":          "is finished, but may not be recorded on every host[^\n]*\nexit status 1$",
	})
}

func TestAFailureNamesWhatIsLeftStopped(t *testing.T) {
	const prepare = `login=([m1,works]=yes [m2,works]=yes [m3,works]=yes); main() { unfinished=Unfinished.; exit 1; }
		m1=etcd m2=$'etcd\nthe API server' m3=clients
		has_facts() { local each; for each in "${host_facts[@]}"; do read_fact "$each" "$1"; done; } # a local variable could hide one
		call() { has_facts "$1" && [[ ${!1} ]] && echo "${!1}" >"$scratch/$1.out"; }`
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"run_script":                        "again.\nLeft stopped: etcd on m1 m2.\nLeft stopped: the API server on m2.\nAny clients that you",
		"stop_clients() { :; }; run_script": "The clients may still be stopped",
		"m2=''; run_script":                 "etcd on m1.\nNo answer from m2: ",

		"main() { has_found_unfinished=yes; exit 1; }; run_script": "^Left stopped: etcd on m1 m2",
		"main() { exit 1; }; run_script":                           "^exit status 1$",
	})
}

func TestAHostListsWhatIsStopped(t *testing.T) {
	const prepare = `has_archives=yes dependent_units=agent.service; systemctl() { echo "$unit_state"; }; is_database_open() { $runs; }
		runs_api_server() { api_supervisor=systemd api_units=(kube-apiserver); }; `
	for commands, want := range map[string]string{
		"unit_state=active runs=true":      "",
		"unit_state=activating runs=false": "etcd\n",
		"unit_state=inactive runs=false; touch proxy; echo clients stopped >.recovery": "etcd, which the file DIR/proxy keeps from starting,\n" +
			"agent.service\nthe API server and the rest of the control plane\nthe backup job's timer etcd-backup.timer\nclients\n",
	} {
		dir := t.TempDir()
		if got := strings.ReplaceAll(inDataDir(t, dir, prepare+commands+"; list_stopped_services"), dir, "DIR"); got != want {
			t.Errorf("%s: got %q, want %q", commands, got, want)
		}
	}
}

func TestARepetitionDiscardsNoWrite(t *testing.T) {
	const (
		prepare = `source_id=s source_name=snap rolls_back=yes
			restored() { has "$1" "$2" revision=7040 record_restored_revision=7000 record_restored_source=s "${@:3}"; }
			has m2 serving revision=7040; has m3 stopped`
		refused = "^snap is already restored.* 40 writes since.*add: --again 7000\nexit status 77$"
		repeat  = "; refuse_repetition"
	)
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"restored m1 serving" + repeat:                                            refused,
		"restored m1 serving; repeated_revision=6000" + repeat:                    refused,
		"restored m1 serving; rolls_back=''" + repeat:                             "add: --roll-back --again 7000\nexit status 77$",
		"restored m1 serving; repeated_revision=7000" + repeat:                    "^$",
		"restored m1 serving; source_id=other" + repeat:                           "^$",
		"restored m1 serving revision=1" + repeat:                                 "^$",
		"restored m1 serving; survivor=m3; has m3 stopped revision=7050" + repeat: "^$",
		"restored m1 stopped" + repeat:                                            "^$",

		"restored m1 serving; has m2 serving record_source=s record_phase=starting" + repeat: "^$",

		"has m1 serving record_finished=test record_finished_at=noon; mention_repetition": "already finished, at noon",
		"has m1 serving record_finished=other; mention_repetition":                        "^$",
	})
}

func TestTheRecordNamesTheRestoredSourceUntilTheNextSwap(t *testing.T) {
	const prepare = `touch proxy; read_database() { false; }
		swap() { claim_host ann restore.sh; mkdir -p .staging/member; stamp=$1 swap_data "source=$1"; }; swap A; `
	for commands, want := range map[string]string{
		":":           "",
		"finish_host": "A",
		"finish_host; claim_host ann free-quota.sh; finish_host": "A",
		"finish_host; swap B": "",
	} {
		if got := inDataDir(t, t.TempDir(), prepare+commands+`; read_record; printf %s "${record[restored_source]}"`); got != want {
			t.Errorf("after %q: got %q, want %q", commands, got, want)
		}
	}
}
