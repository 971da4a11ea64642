package scope

import (
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/lack"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir"
)

func TestMessagesAreLacksUnlessTheRunbookIsWrong(t *testing.T) {
	project := t.TempDir()
	if err := os.CopyFS(project, fstest.MapFS{"plays/r.sh": {}, "plays/ops.p12": {}, "roles/restore/main.yml": {}}); err != nil {
		t.Fatal(err)
	}
	files, err := userdir.Around(filepath.Join(project, "plays/r.sh"))
	if err != nil {
		t.Fatal(err)
	}
	node := layout.Member{Host: "m1", Hostname: "db-1", Files: []layout.File{{Path: "/etc/nodes", From: "all/etc/nodes"}}}
	s := Scope{
		Cluster: &layout.Cluster{Supervisor: layout.Kubelet, Members: []layout.Member{node}},
		Files:   files, CopiedTo: "/opt/runbook", Calls: CallsIn("# It's a page.\n```sh\nstop_all() {\n"),
	}
	for _, c := range []struct{ line, want string }{
		{"./r.sh: line 3: kubectl: command not found", "program kubectl"},
		{"sudo: yq: command not found", "program yq"},
		{"/bin/sh: 1: aws: not found", "program aws"},
		{"timeout: failed to run command ‘kubeadm’: No such file or directory", "program kubeadm"},
		{"bash: line 1: /opt/bin/etcdctl: No such file or directory", "program /opt/bin/etcdctl"},
		{"[Errno 2] No such file or directory: b'kubectl'", "program kubectl"},
		{"ModuleNotFoundError: No module named 'docopt'", "python-module docopt"},
		{"ERROR! couldn't resolve module/action 'community.general.ini_file'. This", "ansible-module community.general.ini_file"},
		{"Could not find the requested service kubelet: host", "unit kubelet"},
		{"Failed to stop patroni.service: Unit patroni.service not loaded.", "unit patroni"},
		{`failed to do request: Head "https://images.example/v2": dial tcp: lookup images.example: no such host`, "network images.example"},
		{"E: Unable to locate package awscli", "network a package repository"},
		{"sudo: iptables: command not found", "privilege iptables"},
		{"mount: /mnt: permission denied.", "privilege mount"},
		{"cat: /opt/runbook/ops.p12: No such file or directory", "file ops.p12"},
		{"./r.sh: 4: cannot open /etc/nodes: No such file", "file /etc/nodes"},
		{"ERROR! the role 'restore' was not found in", "file ../roles/restore"},
		{"find: ‘/var/lib/containerd’: No such file or directory", "file /var/lib/containerd"},
		{`Error from server (NotFound): deployments.apps "coredns" not found`, "object deployment/coredns"},
		{"Authentication Enabled", "login a login for etcd"},
		{"EOFError: EOF when reading a line", "answer input()"},

		{`Error from server (NotFound): pods "etcd-m4" not found`, ""},
		{"sudo: etcdclt: command not found", ""},
		{"sudo: sytemctl: command not found", ""},
		{"sudo: etcdutl: command not found", ""},
		{"./r.sh: line 3: --data-dir: command not found", ""},
		{"./r.sh: line 3: snapshot: command not found", ""},
		{"./r.sh: line 3: stop_al: command not found", ""},
		{"./r.sh: 3: ./helper.sh: not found", ""},
		{"Failed to stop ectd.service: Unit ectd.service not loaded.", ""},
		{"Failed to stop etcd.service: Unit etcd.service not loaded.", ""},
		{"ERROR! couldn't resolve module/action 'comand'. This", ""},
		{"ERROR! the role 'restor' was not found in", ""},
		{"mv: cannot stat '/var/lib/ectd': No such file or directory", ""},
		{"Warning: Identity file ops.p12 not accessible: No such file or directory.", ""},
		{`exec: "tar": executable file not found in $PATH`, ""},
	} {
		got := ""
		if missing, ok := lack.In(c.line); ok {
			if l, ok := s.Confirm(harness.Sighting{Missing: missing}); ok {
				got = string(l.Kind) + " " + l.Name
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.line, got, c.want)
		}
	}
}

func TestRealNodesLackNeitherAnAPIServerNorKubeadmsFiles(t *testing.T) {
	for _, l := range []harness.Lack{
		{Kind: harness.LacksNetwork, Name: "m1:6443"},
		{Kind: harness.LacksFile, Name: "/etc/kubernetes/admin.conf", Host: "m1"},
	} {
		for _, k := range []*layout.Kubernetes{nil, {}} {
			s := Scope{Cluster: &layout.Cluster{Supervisor: layout.Kubelet, Kubernetes: k, Members: []layout.Member{{Host: "m1"}}}, CopiedTo: "/opt/runbook"}
			if _, got := s.Confirm(harness.Sighting{Missing: l}); got != (k == nil) {
				t.Errorf("with real nodes %v, %s is a lack: %v", k != nil, l.Name, got)
			}
		}
	}
}

func TestOnlyAMachineOutsideTheDrillIsALack(t *testing.T) {
	node := layout.Member{Host: "m1", Hostname: "db-1", Address: netip.MustParseAddr("192.0.2.11")}
	s := Scope{Cluster: &layout.Cluster{Members: []layout.Member{node}}, Addresses: []string{"192.0.2.12"}}
	for _, c := range []struct{ program, name, want string }{
		{"curl", "backups.example", "backups.example"},
		{"ssh", "192.0.2.99", "192.0.2.99"},
		{"curl", "dl.k8s.io", "dl.k8s.io"},
		{"/usr/lib/apt/methods/http", "mirror.example", lack.Repository},
		{"/usr/bin/pip3", "mirror.example", lack.Repository},

		{"ssh", "db-1", ""},
		{"ssh", "db1", ""},
		{"ssh", "192.0.2.11", ""},
		{"ssh", "192.0.2.12", ""},
		{"/usr/lib/kubernetes/kubeadm", "dl.k8s.io", ""},
		{"/.firedrill/bin/etcd", "192.0.2.99", ""},
	} {
		l, ok := s.Confirm(harness.Sighting{Missing: harness.Lack{Kind: harness.LacksNetwork, Name: c.name}, Program: c.program})
		if ok != (c.want != "") || ok && l.Name != c.want {
			t.Errorf("%s for %s: got %q and %t, want %q", c.name, c.program, l.Name, ok, c.want)
		}
	}
}

func TestAForgottenSSHIsNoLackOfTheWorkstation(t *testing.T) {
	s := Scope{Cluster: &layout.Cluster{Members: []layout.Member{{Host: "m1", Unit: "kv.service"}}}}
	for _, c := range []struct {
		program, args, source string
		isLack                bool
	}{
		{program: "systemctl", args: "stop kv"},
		{program: "systemctl", source: "sudo systemctl restart kubelet.service"},
		{program: "journalctl", args: "-u etcd"},
		{program: "systemctl", args: "reload haproxy", isLack: true},
		{program: "systemctl", source: "ssh m1 systemctl stop kv && sudo systemctl reload haproxy", isLack: true},
		{program: "monit", args: "unmonitor etcd", isLack: true},
	} {
		seen := harness.Sighting{Missing: harness.Lack{Kind: harness.LacksProgram, Name: c.program}, Args: c.args, Source: c.source}
		s.Calls = nil
		if _, got := s.Confirm(seen); !got {
			t.Errorf("%+v in a runbook without ssh: got no lack, want one", c)
		}
		s.Calls = CallsIn("ssh m1 uptime")
		if _, got := s.Confirm(seen); got != c.isLack {
			t.Errorf("%+v: got a lack: %v", c, got)
		}
	}
}
