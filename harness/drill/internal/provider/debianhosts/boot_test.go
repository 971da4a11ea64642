package debianhosts

import (
	"strings"
	"testing"
)

// treeOf reads units whose properties are separated by commas. A unit is loaded and inactive unless it says otherwise.
func treeOf(units ...string) unitTree {
	text := ""
	for _, u := range units {
		text += strings.ReplaceAll("LoadState=loaded,ActiveState=inactive,Id="+u+",,", ",", "\n")
	}
	return parseUnits(text)
}

func TestOnlyUnitsThatHoldEtcdUpAreReplaced(t *testing.T) {
	for want, tree := range map[string]unitTree{
		"":                      treeOf("etcd.service,Job=1,Wants=a.service b.service", "a.service,ActiveState=failed", "b.service,ActiveState=activating"),
		"a stub for a.service;": treeOf("etcd.service,BindsTo=a.service", "a.service,LoadState=not-found"),
		"a stub for b.service;": treeOf("etcd.service,Requires=a.service", "a.service,Requires=b.service", "b.service,ActiveState=failed"),
		"a stub for c.service;": treeOf("etcd.service,Job=1,After=a.service", "a.service,Job=2,After=c.service", "c.service,ActiveState=activating"),

		`a stub for a\x2db.device;Requires= for BindsTo= and Requisite= in etcd.service;`: treeOf(`etcd.service,BindsTo="a\\x2db.device"`, `a\x2db.device`),
	} {
		got := ""
		for _, change := range changesFor(tree, tree.awaited()) {
			got += change.assumed + ";"
		}
		if got != want {
			t.Errorf("%v: got %q, want %q", tree, got, want)
		}
	}
}

func TestAFailedBootNamesTheUnit(t *testing.T) {
	for want, tree := range map[string]unitTree{
		"": treeOf("etcd,ActiveState=active"),
		"etcd waits for disk, which is still starting":  treeOf("etcd,Job=1,After=disk", "disk,ActiveState=activating"),
		"etcd requires disk, which has failed":          treeOf("etcd,Requires=disk", "disk,ActiveState=failed"),
		"etcd waits for a command of its ExecStartPre=": treeOf("etcd,ActiveState=activating,SubState=start-pre"),
	} {
		if got := strings.Join(unitObstacles(tree), ";"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAFailingHealthCheckIsNamedWithoutSecrets(t *testing.T) {
	const inspected = `[{"Name": "/plain"},
{"Name": "/late", "Config": {"Healthcheck": {"Test": ["CMD", "true"]}}, "State": {"Health": {"Log": [{"ExitCode": 1}, {}]}}},
{"Name": "/kv", "Config": {"Env": ["PASSWORD=hunter23"], "Healthcheck": {"Test": ["CMD-SHELL", "etcdctl --user root:hunter22 get a"]}},
 "State": {"Health": {"Log": [{"ExitCode": 2, "Output": "hunter23 private refused\n"}]}}}]`
	got := failingHealthChecks(inspected, strings.NewReplacer("private", "").Replace)
	if len(got) != 1 {
		t.Fatalf("got %q, want one failure", got)
	}
	for part, want := range map[string]bool{"kv fails with status 2": true, "get a": true, "refused": true, "hunter": false, "private": false} {
		if strings.Contains(got[0], part) != want {
			t.Errorf("got %s, want %q in it: %t", got[0], part, want)
		}
	}
}

func TestAnEntrypointHasFinishedWhenEtcdRunsAlone(t *testing.T) {
	const host = "1 0 S systemd\n2 1 S dockerd\n3 1 S containerd-shim\n4 3 R healthcheck\n"
	for processes, want := range map[string]bool{
		"9 3 S etcd":                         true,
		"5 3 S tini\n6 5 S sh\n9 6 S etcd":   true,
		"9 3 S etcd\n10 9 Z setup":           true,
		"9 3 S etcd\n10 9 S setup":           false,
		"5 3 S sh\n9 5 S etcd\n10 5 S sleep": false,
		"5 3 S sh":                           false,
	} {
		if got := runsAlone(host+processes, 9); got != want {
			t.Errorf("%q: got %t, want %t", processes, got, want)
		}
	}
}
