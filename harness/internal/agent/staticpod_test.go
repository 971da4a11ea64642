//go:build linux

package agent

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// The manifest is also watched without anybody asking through the agent, and a
// whole directory that goes away and comes back is as good as the file.
func TestManifestFromElsewhere(t *testing.T) {
	w := boot(t, newMachine(t))
	dir := w.machine.file("etc/kubernetes/manifests")
	if err := os.WriteFile(filepath.Join(dir, "etcd.yaml"), []byte(fakeManifest()), 0o600); err != nil {
		t.Fatal(err)
	}
	w.events.await(t, harness.EtcdStarted, 1)
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	w.events.await(t, harness.EtcdExited, 1)
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	w.events.await(t, harness.EtcdStarted, 2)
}

// awaitLog waits until etcd's log has a text.
func (w *world) awaitLog(t *testing.T, text string) {
	t.Helper()
	limit := time.After(10 * time.Second)
	for !strings.Contains(w.log.String(), text) {
		select {
		case <-limit:
			t.Fatalf("the log has no %q after 10 s: %q", text, w.log.String())
		case <-time.After(2 * time.Millisecond):
		}
	}
}

func TestManifestBad(t *testing.T) {
	w := boot(t, newMachine(t))
	w.manifest(t)
	before := w.awaitEtcd(t, "etcd to run", running)
	w.sh(t, "cp /etc/kubernetes/manifests/etcd.yaml /root/ && echo 'kind: Deployment' > /etc/kubernetes/manifests/etcd.yaml")
	if ev := w.events.await(t, harness.ManifestBad, 1); !strings.Contains(ev.Text, "Deployment") {
		t.Errorf("the event says %q", ev.Text)
	}
	if state, err := w.Etcd(within(t, 5*time.Second)); err != nil || state.PID != before.PID || state.Problem == "" {
		t.Errorf("until the directory is listed again the etcd runs on: %+v, %v", state, err)
	}
	w.sh(t, "rm /etc/kubernetes/manifests/etcd.yaml && mkdir /etc/kubernetes/manifests/etcd.yaml")
	w.events.await(t, harness.ManifestBad, 2)
	w.sh(t, "rm -r /etc/kubernetes/manifests/etcd.yaml")
	w.awaitEtcd(t, "etcd to stop without a manifest", stopped)
	w.sh(t, "mv /root/etcd.yaml /etc/kubernetes/manifests/")
	w.awaitEtcd(t, "etcd to run again", running)
}

// A renamed manifest, or a copy beside it, is a manifest as well.
func TestEveryFileIsAManifest(t *testing.T) {
	w := boot(t, newMachine(t))
	w.manifest(t, "--print=old")
	before := w.awaitEtcd(t, "etcd to run", running)
	state := func(script string) harness.EtcdState {
		t.Helper()
		w.sh(t, "cd /etc/kubernetes/manifests && "+script)
		s, err := w.Etcd(within(t, 5*time.Second))
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	if s := state("mv etcd.yaml etcd.yaml.bak"); s.PID != before.PID || !strings.Contains(s.Problem, "etcd.yaml.bak runs etcd") {
		t.Errorf("renamed: %+v", s)
	}
	w.manifest(t, "--print=new")
	if s := state("true"); s.PID != before.PID || !strings.Contains(s.Problem, "etcd.yaml and etcd.yaml.bak run etcd") {
		t.Errorf("beside a copy of the old one: %+v", s)
	}
	if s := state("mv etcd.yaml.bak .etcd.yaml.bak"); s.Problem != "" {
		t.Errorf("with the copy hidden: %+v", s)
	}
	w.awaitLog(t, "new\n")
}

// The first end is followed by a start at once, those after it by a wait; exit
// status 0 is an end like any other.
func TestRestartAndBackOff(t *testing.T) {
	for name, tt := range map[string]struct {
		flag string
		code int
		sig  string
	}{
		"exit 0": {"--exit=0", 0, ""},
		"exit 3": {"--exit=3", 3, ""},
		"crash":  {"--crash", -1, "killed"},
	} {
		t.Run(name, func(t *testing.T) {
			w := boot(t, newMachine(t))
			w.sh(t, "mkdir /tmp/failures && touch /tmp/failures/1 /tmp/failures/2 /tmp/failures/3")
			w.manifest(t, "--while=/tmp/failures", tt.flag)
			w.events.await(t, harness.EtcdBackOff, 2)
			state := w.awaitEtcd(t, "etcd to stay up", running)
			if state.LastExit == nil || state.LastExit.Asked || state.LastExit.Code != tt.code || state.LastExit.Signal != tt.sig {
				t.Errorf("the last exit is %+v", state.LastExit)
			}
			if state.Exits != 3 || state.Starts != 4 {
				t.Errorf("%d exits and %d starts, want 3 and 4", state.Exits, state.Starts)
			}
			w.events.await(t, harness.EtcdStarted, 4)
			var told []string
			for _, ev := range w.events.all() {
				switch _, wait, _ := strings.Cut(ev.Text, "; the next start is in "); ev.Kind {
				case harness.EtcdStarted, harness.EtcdExited, harness.EtcdBackOff:
					told = append(told, strings.TrimSpace(string(ev.Kind)+" "+wait))
				}
			}
			if want := []string{
				"etcd-started", "etcd-exited", "etcd-started", "etcd-exited", "etcd-back-off 200ms",
				"etcd-started", "etcd-exited", "etcd-back-off 400ms", "etcd-started",
			}; !slices.Equal(told, want) {
				t.Errorf("it went %q, not %q", told, want)
			}
		})
	}
}

func TestNoSuchProgram(t *testing.T) {
	w := boot(t, newMachine(t))
	text := strings.Replace(fakeManifest(), "/fake/etcd", "/nowhere/etcd", 1)
	if err := w.Upload(within(t, 5*time.Second), harness.ManifestPath, 0o600, strings.NewReader(text)); err != nil {
		t.Fatal(err)
	}
	if ev := w.events.await(t, harness.EtcdBackOff, 2); !strings.Contains(ev.Text, "/nowhere/etcd") {
		t.Errorf("the event says %q", ev.Text)
	}
	if state, _ := w.Etcd(within(t, 5*time.Second)); state.Starts != 0 || state.Exits != 0 || !state.Manifest {
		t.Errorf("the state is %+v", state)
	}
}

// Whatever etcd leaves behind in its process group goes with it, and does not
// hold its log open.
func TestEtcdLeavesNothing(t *testing.T) {
	m := newMachine(t)
	w := boot(t, m)
	w.manifest(t, "--child", "--print=parent is done", "--exit=5")
	w.events.await(t, harness.EtcdBackOff, 1)
	w.sh(t, "rm /etc/kubernetes/manifests/etcd.yaml")
	w.awaitEtcd(t, "etcd to stop", stopped)
	if found := processesIn(t, m.root); len(found) != 1 {
		t.Errorf("still running: %v", found)
	}
}

// Where the agent is the first process it inherits orphans, and must not leave
// them as zombies.
func TestFirstProcessReaps(t *testing.T) {
	m := newMachine(t)
	m.pids = true
	if cmd := m.command("stdio", "probe"); cmd.Start() != nil {
		t.Skip("no PID namespaces here")
	} else {
		_ = cmd.Wait()
	}
	w := boot(t, m)
	for range 5 {
		w.sh(t, "/fake/etcd --child --exit=0; /fake/etcd --stubborn & sleep 0.05")
	}
	children := 0
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		text, err := os.ReadFile(filepath.Join("/proc", e.Name(), "status"))
		if err == nil && strings.Contains(string(text), "\nPPid:\t"+itoa(m.agent.Process.Pid)+"\n") {
			children++
		}
	}
	if children > 0 {
		t.Errorf("the agent has %d children although nothing runs", children)
	}
}

// A script that ends while another one is writing the manifest does not make
// half a manifest be believed, and what it did itself is in the state.
func TestManifestWrittenByAnotherScript(t *testing.T) {
	w := boot(t, newMachine(t))
	w.sh(t, "true")
	text := fakeManifest("--print=whole")
	half := strings.Index(text, "spec:")
	slow := make(chan error, 1)
	go func() {
		out, err := w.Run(context.Background(), "exec > /etc/kubernetes/manifests/etcd.yaml; printf '%s' '"+text[:half]+"'; printf '%s' '"+text[half:]+"'; touch /tmp/written; while test ! -e /tmp/seen; do sleep 0.005; done")
		if err == nil && out.ExitCode != 0 {
			err = errors.New(out.Stderr)
		}
		slow <- err
	}()
	w.sh(t, "while test ! -e /tmp/written; do sleep 0.001; done")
	if state, err := w.Etcd(within(t, 5*time.Second)); err != nil || !state.Manifest {
		t.Errorf("after the second script: %v, %v", state, err)
	}
	w.sh(t, "touch /tmp/seen")
	if err := <-slow; err != nil {
		t.Fatal(err)
	}
	w.awaitLog(t, "whole\n")
	if list := w.events.of(harness.ManifestBad); len(list) > 0 {
		t.Errorf("half a manifest was taken for one: %v", list)
	}
}
