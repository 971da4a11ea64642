package starter_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// expectOnNodes is like expectCalls, with the three equal replicas of testdata/patroni-nodes.bash.
func expectOnNodes(t *testing.T, patterns map[string]string) {
	t.Helper()
	python, err := exec.Command("python3", "-c", "import sys; print(sys.executable, end='')").Output() // a wrapper would be slow
	if err != nil {
		t.Skipf("the nodes need python3: %v", err)
	}
	nodes, err := os.ReadFile("testdata/patroni-nodes.bash")
	if err != nil {
		t.Fatal(err)
	}
	prepare := "export real_python=" + words.SingleQuote(string(python)) + "\n" + string(nodes)
	expectCalls(t, generate(t, withPatroni(t, ""), "data-lost"), prepare, patterns)
}

const promotesNobody = `is known to have all rows[^/]*no node was promoted\nexit status 1$`

func promotes(name string) string {
	return "put /db/shop/initialize \\d+\nput /db/shop/leader " + name + "\n" + name + " is the primary"
}

func TestOnlyANodeWithAllRowsIsPromoted(t *testing.T) {
	const ahead = "is c 1 500; is p 2 300 1=0/100; "
	expectOnNodes(t, map[string]string{
		"is c 1 90; is p 1 100; is q 1 99; recover_patroni":                                promotes("p"),
		"is c 1 256; is p 2 300 1=0/100; is q 3 4294967400 1=0/100,2=1/0; recover_patroni": promotes("q"),

		"rm q/member; recover_patroni":                             promotesNobody,
		`writes q '"state":"start failed"'; recover_patroni`:       promotesNobody,
		"is q 1 0; recover_patroni":                                promotesNobody,
		"cp q/member etcd/members/stranger; recover_patroni":       promotesNobody,
		`is c 1 10 '' '"nofailover":true'; recover_patroni`:        promotesNobody,
		ahead + "recover_patroni":                                  promotesNobody,
		"is c 1 257; is p 2 9000 1=0/100; recover_patroni":         promotesNobody, // p has overtaken c, but lacks its last byte
		"is c 2 300 1=0/100; is p 2 400 1=0/90; recover_patroni":   promotesNobody,
		"is p 2 300; recover_patroni":                              promotesNobody, // the history is unreadable
		"sed -i s/replica/master/ q/member; recover_patroni":       promotesNobody, // q still accepts writes
		"printf stranger >q/pg/global/pg_control; recover_patroni": promotesNobody,
		"rm q/member; types q; recover_patroni":                    promotesNobody,

		ahead + "types c; recover_patroni":      promotes("c"),
		"is c 1 8; is_empty q; recover_patroni": "asked for fenced\n" + promotes("p"),
	})
}

func TestAmongEqualNodesTheFormerPrimaryWinsAndThenThePriority(t *testing.T) {
	const (
		priorities  = `is p 1 9 '' '"failover_priority":"10"'; is q 1 9 '' '"failover_priority":9'; `
		interrupted = "(promote_newest() { exit 0; }; recover_patroni); "
	)
	expectOnNodes(t, map[string]string{
		priorities + "recover_patroni":                                       promotes("p"),
		priorities + "has_demoted_itself q; recover_patroni":                 promotes("q"),
		"rm q/pg/standby.signal; recover_patroni":                            promotes("q"),
		"has_demoted_itself q; is p 1 10; recover_patroni":                   promotes("p"),
		"has_demoted_itself q; " + interrupted + "recover_patroni; ls c/run": promotes("q") + "[^\n]*\n$",
	})
}

func TestANodeIsReadAsPatroniWritesIt(t *testing.T) {
	tagged := func(tags string) string { return "is c 1 9 '' '" + tags + "'; recover_patroni" }
	expectOnNodes(t, map[string]string{
		tagged(`"nofailover":true`):                        promotes("p"),
		tagged(`"nofailover":"true"`):                      promotes("p"),
		tagged(`"nofailover":1`):                           promotes("p"),
		tagged(`"failover_priority":0`):                    promotes("p"),
		tagged(`"failover_priority":"0"`):                  promotes("p"),
		tagged(`"role":"uninitialized","xlog_location":1`): promotes("c"),

		`is c 1 10 '' '"nofailover":false,"failover_priority":0'; recover_patroni`:                              promotes("c"),
		`writes q '"timeline": 1, "xlog_location": 10, "role": "replica", "state": "running"'; recover_patroni`: promotes("q"),
	})
}

func TestATimelineThatANodeOmitsIsReadOnItsHost(t *testing.T) {
	const omits = `writes q '"state":"running","role":"replica","xlog_location":1048832'; ` // 0/100100
	const hasFirst, hasSecond = "has_segment q 000000010000000000000001; ", "has_segment q 000000020000000000000001; "
	expectOnNodes(t, map[string]string{
		omits + hasFirst + "recover_patroni":                                         "q: timeline 1, .*" + promotes("q"),
		omits + hasFirst + hasSecond + "has_history q 2 1=0/100050; recover_patroni": "q: timeline 2, .*" + promotes("q"),
		omits + hasFirst + hasSecond + "has_history q 2 1=0/100200; recover_patroni": "q: timeline 1, ", // it has not come that far
		omits + hasFirst + "has_history q 2 1=0/100050; recover_patroni":             "q: timeline 1, ", // it has missed the fork
		omits + "recover_patroni":                                                    promotesNobody,
		omits + "types q; recover_patroni":                                           promotes("q"),
	})
}

func TestPatronisDynamicSettingsNeverGoBackSilently(t *testing.T) {
	const (
		current = `{"synchronous_mode":true,"slots":{"cdc":{"type":"logical"}},"ttl":30}`
		stale   = "has_settings 'p q' '" + current + "'; has_demoted_itself q; "
		differ  = "different copies of the dynamic settings: slots.cdc.type, synchronous_mode\\.\n"
	)
	expectOnNodes(t, map[string]string{
		stale + "check_patroni":                                 differ + ".*former primary, q, type anyway.*was chosen\nexit status 1$",
		stale + "types anyway; check_patroni; recover_patroni":  "put /db/shop/config " + current,
		stale + "types c; check_patroni; recover_patroni":       `put /db/shop/config {"ttl":30}`,
		stale + "follows q p; types anyway; check_patroni":      "was chosen\nexit status 1$",
		stale + "checks_only=yes; check_patroni; list_problems": "PROBLEM: .*" + differ,

		`has_settings c '{"pause":false,"ttl":"30"}'; check_patroni`:                              "^The script stops",
		`has_settings 'c p q' '{"pause":  "on"}'; check_patroni; recover_patroni`:                 `^asked for resume\n.*config {"pause":false}`,
		`echo '{"ttl":30,"synchronous_mode":true}' >etcd/config; recover_patroni`:                 "the backup has others: synchronous_mode\\.",
		`has_settings 'c p q' '{'; echo '{"ttl":9}' >etcd/config; check_patroni; recover_patroni`: `^WARNING: [^\n]*go back [^\n]*\nThe script stops.*config {"ttl":9}`,
	})
}

func TestAStandbyClusterStartsUnderItsFormerLeader(t *testing.T) {
	const standby = `has_settings 'c p q' '{"standby_cluster":{"host":"main","recovery_min_apply_delay":"1h"}}'; `
	startsUnder := func(name string) string {
		return "^(put /db/shop/leader " + name + "\n|del [^\n]*\n|put /db/shop/(config|initialize) [^\n]*\n)+Starting.*" + name + " is the standby leader"
	}
	expectOnNodes(t, map[string]string{
		standby + "follows q main; recover_patroni":                                                                 startsUnder("q"),
		standby + "follows q main; follows p main; check_patroni":                                                   "former leader is not known.*no standby leader was chosen\nexit status 1$",
		standby + "follows q main; echo masked >q/load-state; check_patroni":                                        "no standby leader was chosen\nexit status 1$",
		standby + "types p; check_patroni &>/dev/null; recover_patroni":                                             startsUnder("p"),
		`has_settings 'c p q' '{"standby_cluster":{"restore_command":"x"}}'; has_demoted_itself p; recover_patroni`: startsUnder("p"),
		`has_settings 'c p q' '{"standby_cluster":{"host":""}}'; recover_patroni`:                                   promotes("c"),
	})
}

func TestPatronisObstaclesAreFoundBeforeAnythingStops(t *testing.T) {
	const (
		asks     = "[^\n]*\n(  [^\n]*\n)?asked for anyway\nThe script stops"
		snapshot = "snapshot=db; echo /db/shop/initialize "
	)
	expectOnNodes(t, map[string]string{
		"printf stranger >q/pg/global/pg_control; check_patroni":                   "have different databases" + asks,
		snapshot + "7301234567890123456 >db; check_patroni":                        "the snapshot is of another one" + asks,
		snapshot + "$(od -An -tu8 q/pg/global/pg_control) >db; check_patroni":      "^The script stops",
		"echo masked >q/load-state; check_patroni; types p; recover_patroni":       "q: the unit patroni.service is" + asks + ".*" + promotes("p"),
		"echo not-found >q/load-state; is_empty q; check_patroni; recover_patroni": "q: PostgreSQL has no data.*asked for fenced\n" + promotes("c"),
		"echo not-found >q/load-state; check_patroni; list_problems":               "^PROBLEM: q: PostgreSQL runs, but there is no unit",
		"echo none >q/pythons; check_patroni; recover_patroni":                     "q has no Python" + asks + "[^\n]*\nerror: q has no Python",
	})
}

func TestANodesSettingsCannotNameACommand(t *testing.T) {
	const python = `; check_patroni &>/dev/null; echo "${reported[/db/shop/members/q,python]}"`
	expectOnNodes(t, map[string]string{
		`has_settings q '{"standby_cluster":{"host":"a\npython other"}}'; types c` + python: "^runuser [^\n]*python3\n$",
	})
}

func TestANodesOwnPythonIsFound(t *testing.T) {
	const only = "echo venv >q/pythons; "
	expectOnNodes(t, map[string]string{
		only + "echo /opt/venv/bin/patroni >q/program; check_patroni":                                   "^The script stops",
		only + "echo /opt/venv/bin/python3.13 >q/program; check_patroni":                                "^The script stops",
		only + "echo '#!/opt/venv/bin/python -s' >patroni; echo $PWD/patroni >q/program; check_patroni": "^The script stops",
		only + "patroni_python[/db/shop/members/q]='env A=b python3'; check_patroni":                    "^The script stops",
	})
}

func TestAFailureNamesTheNodesThatAreLeftStopped(t *testing.T) {
	const prepare = "sockets=none; name_stopped_services() { :; }; rm() { [[ $1 == -rf ]] || command rm \"$@\"; }; reach_patroni; "
	expectOnNodes(t, map[string]string{
		prepare + "unfinished=Failed.; on_nodes stop_node; at_exit":                                `\nLeft stopped on c \(c\): Patroni and PostgreSQL.\nLeft stopped on p .*on q `,
		prepare + "unfinished=Failed.; rm q/proc/7/comm; at_exit":                                  `again.\nLeft stopped on q \(q\): PostgreSQL.\n$`,
		prepare + "unfinished=Failed.; as_root() { return 255; }; : >c.out >p.out >q.out; at_exit": "may be left stopped on c .*on p .*on q ",
		prepare + "on_nodes stop_node; at_exit":                                                    "^$",
		prepare + "on_nodes stop_node; seen[a,record_phase]=starting; check_patroni; at_exit":      "Left stopped on c",
	})
}
