//go:build linux

package cli

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// A suspended firedrill keeps its connections open, like a client that has vanished from a remote engine.
func TestHostsOfASuspendedRunStopWithoutAVerdict(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	lab := newPrivacyLab(t)

	for _, c := range []privacyCase{
		{command: "rehearse", hosts: containerHosts, script: "verify.sh"},
		{command: "run", hosts: realHosts, script: "restore-by-ssh.sh"},
	} {
		t.Run(c.command+" on "+string(c.hosts), func(t *testing.T) {
			r := lab.newRun(t, c)
			r.start(endsHeld)
			r.awaitPause()
			if len(r.containersWithMarker()) == 0 {
				t.Fatal("control: no running container has the marked value")
			}

			r.signal(syscall.SIGSTOP)
			r.await("the hosts have stopped", func() (bool, string) { return noneActive(r.hostProcesses()) })
			if left := r.containersWithMarker(); len(left) > 0 {
				t.Errorf("the stopped containers %q have the marked value, want it erased", left)
			}
			r.signal(syscall.SIGCONT)

			r.expectExit(exitBroke)
			if want := "firedrill is suspended"; !strings.Contains(r.log.String(), want) {
				t.Errorf("the log lacks a hint with %q", want)
			}
			r.checkNothingIsLeft()
		})
	}
}

func TestHostsOfAKilledRunServeOnWithKeep(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	lab := newPrivacyLab(t)
	c := privacyCase{command: "run", hosts: realHosts, script: "restore-by-ssh.sh"}
	kept := lab.newRun(t, c)
	kept.start(endsKilled, "--keep")
	kept.awaitPause()
	kept.end(endsKilled)

	// The control is the clock. It starts after the kill, so when its hosts have stopped, the kept ones would have stopped too.
	control := lab.newRun(t, c)
	control.start(endsKilled)
	control.awaitPause()
	control.end(endsKilled)
	control.awaitNothingRuns()

	agents := 0
	serves := false
	for _, p := range kept.hostProcesses() {
		if strings.HasSuffix(p.command, "agent real") {
			agents++
		}
		if len(p.tcpListeners(p.dir())) > 0 && strings.Contains(p.command, "etcd") {
			serves = true
		}
	}
	if agents != 2 || !serves {
		t.Errorf("%d agents run, and etcd listens: %t; want those of m1 and the workstation, and true", agents, serves)
	}
}

// Each supervisor of etcd would restart it, if the host went on.
func TestRealHostsOfAKilledRunStop(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	lab := newPrivacyLab(t)

	for _, cluster := range []string{"kubeadm", "docker"} {
		t.Run(cluster, func(t *testing.T) {
			r := lab.newRun(t, privacyCase{command: "run", hosts: realHosts, script: "restore-by-ssh.sh", pausesAtBackup: true, cluster: cluster})
			r.start(endsKilled)
			r.awaitPause()

			r.end(endsKilled)
			r.awaitNothingRuns()
		})
	}
}

func TestAPIServerOfAKilledRunStops(t *testing.T) {
	needs.Declare(t, needs.Kubernetes)
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("KUBEBUILDER_ASSETS names no directory with Kubernetes' programs")
	}
	r := newPrivacyLab(t).newRun(t, privacyCase{command: "rehearse", hosts: processHosts, script: "verify.sh"})
	r.start(endsKilled, "--kubernetes", "--kubernetes-bin="+os.Getenv("KUBEBUILDER_ASSETS"))
	r.awaitPause()
	r.await("an API server runs", func() (bool, string) {
		runs := slices.ContainsFunc(r.processes(), func(p runProcess) bool { return strings.Contains(p.command, "--etcd-servers") })
		return runs, "no process has its flag --etcd-servers"
	})

	r.end(endsKilled)
	r.awaitNothingRuns()
}
