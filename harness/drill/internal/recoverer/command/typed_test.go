package command

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// What was typed is shown as it is typed.
func TestTyped(t *testing.T) {
	for _, c := range []struct {
		call           bastion.Call
		typed, summary string
	}{
		{bastion.Call{Verb: bastion.Exec, Args: []string{"m1", "sh", "-c", "echo 'a b'"}}, `firedrill host exec m1 -- sh -c "echo 'a b'"`, "sh -c echo 'a b'"},
		{bastion.Call{Verb: bastion.Exec, Args: []string{"m1", "etcdctl", "--endpoints=https://m1:2379", "--cacert=/c", "--cert=/d", "--key=/e", "member", "list"}},
			"firedrill host exec m1 -- etcdctl '--endpoints=https://m1:2379' '--cacert=/c' '--cert=/d' '--key=/e' member list", "etcdctl --endpoints=https://m1:2379 member list"},
		{bastion.Call{Verb: bastion.Put, Args: []string{"m1", "/root/my snapshot.db", "0600"}}, `firedrill host cp - m1:'/root/my snapshot.db'`, "copy to /root/my snapshot.db"},
		{bastion.Call{Verb: bastion.Get, Args: []string{"m1", "/root/x"}}, "firedrill host cp m1:/root/x -", "copy /root/x"},
		{bastion.Call{Verb: bastion.Backup, Args: []string{"backup-001.db"}}, `firedrill host cp "$FIREDRILL_BACKUPS"/backup-001.db -`, "copy a backup: backup-001.db"},
		{bastion.Call{Verb: bastion.Bundle}, `firedrill host cp "$FIREDRILL_BACKUPS"/pki.bundle.tar.gz -`, "copy a backup: pki.bundle.tar.gz"},
		{bastion.Call{Verb: bastion.Start, Args: []string{"m1", "--force-new-cluster=true"}}, "firedrill host start m1 '--force-new-cluster=true'", "start etcd --force-new-cluster=true"},
		{bastion.Call{Verb: bastion.Stop, Args: []string{"m1"}}, "firedrill host stop m1", "stop etcd"},
		{bastion.Call{Verb: bastion.Announce, Args: []string{"m1", "m2"}}, "firedrill announce m1 m2", "announce m1 m2"},
		{bastion.Call{Verb: bastion.RestartComponents}, "firedrill restart-components", "restart-components"},
		{bastion.Call{Verb: bastion.StopControllers}, "firedrill stop-controllers", "stop-controllers"},
		{bastion.Call{Verb: bastion.StartControllers, Args: []string{"6s"}}, "firedrill start-controllers --after 6s", "start-controllers --after 6s"},
		{bastion.Call{Verb: bastion.List}, "firedrill host ls", "ls"},
		{bastion.Call{Verb: bastion.Status, Args: []string{"m1", "--json"}}, "firedrill host status m1 --json", "status m1 --json"},
		{bastion.Call{Verb: bastion.Exec, Args: []string{"m1", "--key=x"}}, "firedrill host exec m1 -- '--key=x'", ""},
		{bastion.Call{Verb: bastion.Leave}, "firedrill gameday --leave-it", "gameday --leave-it"},
		{bastion.Call{Verb: bastion.Env}, "firedrill env", "env"},
		{bastion.Call{Verb: bastion.Tool, Args: []string{"etcdctl", "--cert=/d", "get", "a b"}}, "etcdctl '--cert=/d' get 'a b'", "etcdctl get a b"},
	} {
		if got := Typed(c.call); got != c.typed {
			t.Errorf("typed: %s, want %s", got, c.typed)
		}
		if got := Summary(c.call); got != c.summary {
			t.Errorf("summary: %s, want %s", got, c.summary)
		}
	}
	long := bastion.Call{Verb: bastion.Exec, Args: []string{"m1", "echo", strings.Repeat("ä", 500)}}
	if got := Summary(long); len([]rune(got)) != maxSummary || !strings.HasSuffix(got, "…") {
		t.Errorf("%q", got)
	}
}
