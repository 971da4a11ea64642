package command

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

func onlyLooks(argv []string) bool {
	return !Changes(bastion.Call{Verb: bastion.Exec, Args: append([]string{"m1"}, argv...)})
}

func TestReadOnlyCommandsAreRecognised(t *testing.T) {
	for text, want := range map[string]bool{
		"cat /etc/kubernetes/manifests/etcd.yaml": true,
		"ls -l /var/lib/etcd":                     true,
		"find / -name *.db":                       true,
		"find / -name *.db -exec rm {} ;":         false,
		"rm -rf /var/lib/etcd":                    false,
		"mv /a /b":                                false,
		"touch /x":                                false,
		"tar c /var/lib/etcd":                     false, // it writes to standard output, and may write elsewhere
		"date":                                    true,
		"env":                                     true,
		"env A=b":                                 true,
		"env ETCDCTL_API=3 etcdutl snapshot restore /root/x.db": false,
		"env -i rm /x":                           false,
		"date -s 2026-01-01":                     false,
		"hostname -s":                            true,
		"pssh -h hosts etcdctl member remove 1a": false,
		"docker run -h m1 etcd etcdutl snapshot restore x.db": false,
		"date -u":             true,
		"date 010203042026":   false,
		"no-such-command":     false,
		"etcdctl member list": true,
		"etcdctl --endpoints=https://m1:2379 --command-timeout 1s endpoint status": true,
		"etcdctl get / --prefix":                      true,
		"etcdctl put get x":                           false,
		"etcdctl member add m4 --peer-urls=http://x":  false,
		"etcdctl member add --help":                   true,
		"etcdctl alarm list":                          true,
		"etcdctl alarm disarm":                        false,
		"etcdctl del get":                             false,
		"etcdctl snapshot save /root/x.db":            false,
		"etcdctl":                                     false,
		"etcdutl snapshot status /root/x.db":          true,
		"etcdutl snapshot restore /root/x.db":         false,
		"etcdutl hashkv /var/lib/etcd/member/snap/db": true,
	} {
		if got := onlyLooks(strings.Fields(text)); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
	for text, want := range map[string]bool{
		"":                                    true,
		"ls /; cat /etc/hosts | wc -l":        true,
		"pidof etcd || ps":                    true,
		"! pidof etcd":                        true,
		"for f in /*; do echo $f; done":       true,
		"ls / >/dev/null 2>&1":                true,
		"etcdctl endpoint health 2>/dev/null": true,
		"ls / > /root/list":                   false,
		"cat < /etc/hosts":                    true,
		"echo $(rm /x)":                       false,
		"if test -f /x; then mv /x /y; fi":    false,
		"ls / && rm -rf /var/lib/etcd":        false,
		"$TOOL /x":                            false,
		"l=ls; $l /":                          false,
		"cleanup() { rm /x; }; cleanup":       false,
		"mkdir -p /root && mv /a /root":       false,
		"sh -c 'ls /'":                        true,
		"sh -c 'rm /x'":                       false,
		"ls 'unfinished":                      false,
		"eval rm /x":                          false,
	} {
		if got := onlyLooks([]string{"sh", "-c", text}); got != want {
			t.Errorf("sh -c %q: %v", text, got)
		}
	}
	if onlyLooks([]string{"sh", "-s"}) || onlyLooks([]string{"sh", "/root/x.sh"}) {
		t.Error("a script that nobody has read only looks")
	}
}

func TestChangesFollowsTheEffectOfTheOperation(t *testing.T) {
	for line, want := range map[string][2]bool{ // changes, touches the disk
		"ls": {}, "get m1 /x": {}, "logs m1": {}, "backup b.db": {}, "done": {}, "exec m1 cat /x": {}, "tool etcdctl get /": {},
		"stop m1": {true}, "new m4": {true}, "reboot m1": {true}, "announce m1": {true}, "stop-controllers": {true}, "tool etcdctl del /": {true},
		"exec m1 rm /x": {true, true}, "put m1 /x 0600": {true, true}, "put-tree m1 /x": {true, true}, "start m1": {true, true},
	} {
		fields := strings.Fields(line)
		c := bastion.Call{Verb: fields[0], Args: fields[1:]}
		if got := [2]bool{Changes(c), TouchesDisk(c)}; got != want {
			t.Errorf("%s: changes and touches the disk are %v, want %v", line, got, want)
		}
	}
}
