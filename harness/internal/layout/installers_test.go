package layout

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const installed = samples + "testdata/"

func TestClustersAreFoundedAlthoughNoNodeListsTheMembers(t *testing.T) {
	const want = "initial-cluster=cp-1=https://192.0.2.11:2380,cp-2=https://192.0.2.12:2380,cp-3=https://192.0.2.13:2380"
	for name, hasFormer := range map[string]bool{"kubeadm-upgraded": false, "kubeadm-rolled": true} {
		c := load(t, installed+name, 3)
		for _, m := range c.Members {
			if !slices.Contains(m.Birth, want) {
				t.Errorf("%s: %s first starts with %q, want %s", name, m.Name, m.Birth, want)
			}
		}
		if strings.Contains(fmt.Sprint(c.Notes), "left the cluster: old-1, old-2, old-3") != hasFormer {
			t.Errorf("%s: got the notes %q, want former members in them: %v", name, c.Notes, hasFormer)
		}
	}
}

func TestForgottenNodeIsNotTakenForAFormerMember(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, member("a", "a=http://a:2380", "")+member("c", "a=http://a:2380,b=http://b:2380,c=http://c:2380", ""))
	if _, err := Load("c", 0, nil); err == nil || !strings.Contains(err.Error(), "add the files of b;") {
		t.Errorf("got %v, want a hint at b", err)
	}
}

func TestHostsGetTheConfigurationInTheDataDirectory(t *testing.T) {
	for _, name := range []string{"rke2", "rke2-var-only"} {
		c := load(t, installed+name, 3)
		m := c.Members[0]
		if !slices.ContainsFunc(m.Files, func(f File) bool { return f.Path == m.DataDir+"/config" }) {
			t.Errorf("%s: the host lacks the file; left out are %q", name, c.LeftOut)
		}
	}
}

func TestNodeIsFoundWithFilesInAnyDirectory(t *testing.T) {
	c := loadArchive(t, strings.ReplaceAll(member("a", "a=http://a:2380", ""), "/etc/e", "/data/e"))
	if got := c.Members[0].Name; got != "a" {
		t.Errorf("got the member %s, want a", got)
	}
}

func TestUnitThatStopsAContainerIsRefused(t *testing.T) {
	const want = "etcd.service:8: etcd.service stops etcd with docker"
	if _, err := Load(installed+"docker-unit", 0, nil); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestObstaclesToTheStartAreNoted(t *testing.T) {
	for files, want := range map[string]string{
		unit("ExecStart=ionice -c2 -n0 etcd"):                   "[]",
		unit("ExecStart=ionice -c 1 etcd"):                      ":2: `ionice -c 1` may prevent etcd from starting",
		unit("ExecStart=etcd\nExecStartPre=-podman rm -f etcd"): ":3: the unit calls podman",
		pod("File", "etcd"):                                     ":6: /data is not among the copied files",
	} {
		if got := fmt.Sprint(loadArchive(t, files).Notes); !strings.Contains(got, want) {
			t.Errorf("got the notes %s, want %s", got, want)
		}
	}
}

func TestPathsThatTheStartNeedsArePrepared(t *testing.T) {
	for files, want := range map[string]string{
		unit("ExecStart=etcd\nStandardOutput=append:/var/log/etcd/out\nStandardError=file:%L/%p-errors/log"): "[/var/log/etcd/ /var/log/etcd-errors/]",
		unit("ExecStart=sh -c 'etcd >/dev/stderr 2>>/var/log/etcd.log'\nStandardOutput=journal"):             "[/var/log/etcd.log]",
		pod("Directory", "etcd"): "[/data/]",
	} {
		if got := fmt.Sprint(loadArchive(t, files).Members[0].Prepared); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestKubeletBesideEtcdsUnitGetsAStandIn(t *testing.T) {
	const kubelet = "-- n1/lib/systemd/system/kubelet.service --\n-- n1/etc/systemd/system/kubelet.service.d/10.conf --\n"
	for files, want := range map[string]string{unit("ExecStart=etcd"): "[kubelet.service]", pod("Directory", "etcd"): "[]"} {
		if got := fmt.Sprint(loadArchive(t, files+kubelet).Members[0].StandIns); got != want {
			t.Errorf("got the stand-ins %s, want %s", got, want)
		}
	}
}

func TestLargeFileIsReadOnlyWhenItIsNeeded(t *testing.T) {
	script := "#!/bin/sh\n" + strings.Repeat("#\n", maxKept) + "etcd --name=last\n"
	m := loadArchive(t, unit("ExecStart=/a")+"-- n1/a --\n"+script).Members[0]
	whole, err := m.Files[0].Whole()
	if kept := len(m.Files[0].Content); m.Name != "last" || kept != startSize || string(whole.Content) != script {
		t.Errorf("got the name %s, %d bytes kept and %d read, %v, want last, %d and %d", m.Name, kept, len(whole.Content), err, startSize, len(script))
	}
}
