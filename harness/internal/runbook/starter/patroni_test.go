package starter_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/lease"

	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// withPatroni returns a cluster with three nodes of Patroni, of which one is a member of etcd.
func withPatroni(t *testing.T, settings string) string {
	t.Helper()
	all := files{"cluster.yaml": settings + "hosts: {c: {units: [patroni]}, p: {etcd: false, units: [patroni]}, q: {etcd: false, units: [patroni]}}"}
	for _, host := range []string{"c", "p", "q"} {
		all[host+"/etc/patroni/config.yml"] = "{namespace: db, scope: shop, name: " + host +
			", etcd3: {host: a, username: patroni, password: made-up-4}, postgresql: {data_dir: /srv/pg}}"
	}
	return cluster(t, all)
}

func TestOnlyAClusterWithPatroniGetsItsLibrary(t *testing.T) {
	for dir, want := range map[string]bool{withPatroni(t, ""): true, cluster(t, nil): false, samples + "compose-patroni": false} {
		all, err := filesFor(drill.Options{Cluster: dir})
		if err != nil {
			t.Fatal(err)
		}
		hasFile := false
		for name := range all {
			hasFile = hasFile || strings.Contains(name, "patroni")
		}
		loads := strings.Contains(all["lib/load.bash"], "/patroni")
		contains := strings.Contains(generate(t, dir, "data-lost").Script, "\nrecover_patroni()")
		if hasFile != want || loads != want || contains != want {
			t.Errorf("%s: the file exists: %t, is loaded: %t, is in a self-contained script: %t, want %t", dir, hasFile, loads, contains, want)
		}
	}
}

func TestAHostOfPatroniIsLeftOutOnlyByName(t *testing.T) {
	const prepare = `connect() { if [[ $1 == "$down" ]]; then seen[$1,ssh_error]=refused; else login[$1,works]=yes; fi; }
		begin_recovery() { has a stopped; has b stopped; if [[ $down == c ]]; then seen[c,state]=unreachable; else has c stopped; fi; }
		on_nodes() { echo "$1 on ${node_hosts[*]}"; }; check_nodes() { :; }
		choose() { choose_hosts; require_usable_source; }; check_fencing() { :; }; source_names= source_urls=`
	expectCalls(t, generate(t, withPatroni(t, ""), "data-lost"), prepare, map[string]string{
		"down=; choose":                   "^inspect_node on c p q\n",
		"down=q; choose":                  "^PROBLEM: q runs Patroni.*refused.*--without q\n.*nothing was changed\nexit status 1$",
		"connect() { :; }; down=; choose": "^PROBLEM: c runs Patroni.*ssh has failed.*exit status 1$",
		"down=c; choose":                  "^PROBLEM: c runs Patroni.*exit status 1$",
		"down=q without=(q); choose":      "^asked for fenced\ninspect_node on c p\n",
		"down= auth=password; choose":     "^PROBLEM: set ETCDCTL_USER.*exit status 1$",
		"down= without=(other); choose":   "other is not one of",
	})
}

func TestPatronisLoginIsTriedBeforeItIsStopped(t *testing.T) {
	const (
		prepare = `patroni_nodes=(/db/shop/members/p); login[p,works]=yes; check_nodes() { :; }
			on_nodes() { reported[/db/shop/members/p,failure]=$error; }`
		check = "; check_patroni; require_no_problems"
	)
	expectCalls(t, generate(t, withPatroni(t, ""), "data-lost"), prepare, map[string]string{
		"has a serving; checks_only=yes error=" + check:             "^$",
		"has a serving; checks_only=yes error=denied" + check:       "^PROBLEM: p: .*start again: denied.*exit status 1$",
		"has a serving; rolls_back=yes error=denied" + check:        "start again: denied\nasked for anyway\nThe script stops",
		"has a stopped; omits_backup_job=yes error=refused" + check: "^The script stops[^\n]*\n$",
		"has a stopped; omits_backup_job=yes error=" + check:        "PROBLEM: .*does not use these hosts.*exit status 1$",
	})
}

func TestPatronisDataDirectoryIsAbsolute(t *testing.T) {
	dir := cluster(t, files{
		"cluster.yaml":                         "hosts: {p: {etcd: false, units: [patroni]}}",
		"p/etc/systemd/system/patroni.service": "[Service]\nWorkingDirectory=/srv\nExecStart=/usr/bin/patroni /etc/patroni/config.yml\n",
		"p/etc/patroni/config.yml":             "{scope: shop, name: p, etcd3: {host: a}, postgresql: {data_dir: data/pg}}",
	})
	expectCalls(t, generate(t, dir, "data-lost"), "", map[string]string{`echo "${patroni_data_dir[@]}"`: "^/srv/data/pg\n$"})
}

func TestPatroniInAContainerHasThePythonOfItsImage(t *testing.T) {
	const run = "/usr/bin/docker run --rm --interactive --network none --pull never --entrypoint "
	for program, want := range map[string]string{
		"patroni":               run + "python3 shop/patroni:4",
		"/opt/venv/bin/patroni": run + "env shop/patroni:4 PATH=/opt/venv/bin:/usr/local/bin:/usr/bin python3",
	} {
		dir := cluster(t, files{
			"cluster.yaml": "hosts: {p: {etcd: false, units: [patroni]}}",
			"p/etc/systemd/system/patroni.service": "[Service]\nExecStart=/usr/bin/docker run --rm -v /etc/patroni:/etc/patroni -v /srv:/srv " +
				"shop/patroni:4 " + program + " /etc/patroni/config.yml\n",
			"p/etc/patroni/config.yml": "{scope: shop, name: p, etcd3: {host: a}, postgresql: {data_dir: /srv/pg}}",
		})
		expectCalls(t, generate(t, dir, "data-lost"), "", map[string]string{`eval "echo ${patroni_python[*]}"`: "^" + want + "\n$"})
	}
}

// A host that has failed during a restore keeps its record, although the restore was finished without it.
func TestReplacingAMemberRecoversPatroniOnlyAfterAnUnfinishedRestore(t *testing.T) {
	const prepare = `has a serving; has b serving; has c stopped record_clients=stopped
		contact=a others=(a b) targets=(c) joining=(c) staying=(a1 a2) verified=(a b c)
		step() { for host in $1; do for pair; do [[ $pair != clients=* ]] || seen[$host,record_clients]=${pair#*=}; done; done; }
		recover_patroni() { echo recovered Patroni; }`
	expectCalls(t, generate(t, withPatroni(t, ""), "member-lost"), prepare, map[string]string{
		"stop_targets; finish":                                 "^Stopping etcd on c.\n$",
		"seen[a,record_clients]=stopped; stop_targets; finish": "recovered Patroni",
	})
}

func TestKeysOfAnUndeclaredPatroniStopARecovery(t *testing.T) {
	dir := t.TempDir()
	s := newStore(t)
	join := func(name string) {
		s.Put([]byte("/db/shop/members/"+name), []byte(`{"conn_url":"postgres://`+name+`:5432/postgres"}`), lease.NoLease)
	}
	s.put("/app/members/x", "/app/initialize")
	s.Put([]byte("/registry/pods/db-0"), []byte(`{"conn_url":"postgres://db-0"}`), lease.NoLease)
	s.save(filepath.Join(dir, "none"), 0)
	s.Put([]byte("/db/shop/initialize"), []byte("7301234567890123456"), lease.NoLease)
	join("p")
	join("old")
	s.save(filepath.Join(dir, "with-old"), 0)
	s.DeleteRange([]byte("/db/shop/members/old"), nil)
	s.save(filepath.Join(dir, "current"), 0)
	s.DeleteRange([]byte("/db/"), []byte("/db0"))
	s.save(filepath.Join(dir, "deleted"), 0)

	const accepted = "^$"
	prepare := "search() { snapshot=" + dir + "/$1; find_undeclared_patroni; require_no_problems; }"
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"search none":    accepted,
		"search deleted": accepted,
		"search current": `rows: /db/shop /db/shop/members/p\n.*units: \[patroni\].*ignored_patroni\+=\('/db/shop' .*nothing was changed\nexit status 1$`,
		"ignored_patroni=(/db/shop); search current": accepted,
		"ignored_patroni=(/db/sho); search current":  "not declared",
		"perl() { return 127; }; search none":        "rows: /app/members/x\n",
		"perl() { return 127; }; search deleted":     "rows: .*/db/shop/members/old",
	})
	expectCalls(t, generate(t, withPatroni(t, ""), "data-lost"), prepare, map[string]string{
		"search current":  accepted,
		"search with-old": "rows: /db/shop/members/old\n",
		"ignored_patroni=(/db/shop/members/old); search with-old": accepted,
	})
}

func TestARestoreWithPasswordsNamesItsEffectsOnClients(t *testing.T) {
	r := generate(t, withPatroni(t, "auth: password\npasswords: {root: made-up-3, patroni: made-up-4, mail: made-up-5}\n"), "data-lost")
	if !slices.Contains(r.Env, "ETCDCTL_USER=root:made-up-3") || strings.Contains(r.Script, "made-up") {
		t.Errorf("got the variables %q, want root's login there, and no password in the script", r.Env)
	}
	const prepare = `source_name=snap unknown_members=(); has a stopped; verified=(a) clients=stopped; step() { :; }; recover_patroni() { :; }`
	expectCalls(t, r, prepare, map[string]string{
		"confirm_new_cluster Restore? a":             "users, roles and passwords go back to those in snap.*asked for yes",
		"survivor=a; confirm_new_cluster Rebuild? a": "^[^\n]*\n[^\n]*another host.\nasked for yes",
		"finish": "Restart each client that logs in with a password, such as those of mail.\n",
	})
}
