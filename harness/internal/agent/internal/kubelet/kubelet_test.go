//go:build linux

package kubelet

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestAnInvalidManifestEndsItsEtcdAtTheNextListing(t *testing.T) {
	b := newBareHost(t, Config{Listing: 50 * time.Millisecond})
	b.declare(t, "exec sleep 3600")
	becomes(t, "etcd runs", func() bool { return running(b.state()) })
	if err := os.WriteFile(b.manifest, []byte("kind: Deployment"), 0o600); err != nil {
		t.Fatal(err)
	}
	becomes(t, "etcd is ended", func() bool { s := b.state(); return s.PID == 0 && s.Manifest && s.LastExit.Asked })
}

// Half a manifest, as it is there between the truncation and the last write of
// a file that is written in place, is not acted upon, though a whole one is.
func TestManifestWrittenSlowly(t *testing.T) {
	s := newKubelet(t, Config{})
	path := filepath.Join(s.config.ManifestDir, "etcd.yaml")
	s.backingOff = true // so that nothing starts
	seen := func() string {
		switch {
		case (bareHost{Kubelet: s}).state().Problem != "":
			return "bad"
		case s.wanted != nil:
			return strings.Join(s.wanted.Argv, " ")
		}
		return "none"
	}
	for i, step := range []struct {
		file    string // "": removed
		settled bool
		want    string
	}{
		{"", false, "none"},
		{"kind:", false, "none"},
		{fakeManifest("half"), false, "none"},
		{fakeManifest("half", "whole"), false, "none"},
		{fakeManifest("half", "whole"), false, "/fake/etcd half whole"},
		{fakeManifest("half"), false, "/fake/etcd half whole"},
		{fakeManifest("half", "whole"), false, "/fake/etcd half whole"},
		{fakeManifest("half"), false, "/fake/etcd half whole"},
		{fakeManifest("half"), false, "/fake/etcd half"},
		{fakeManifest("settled"), true, "/fake/etcd settled"},
		{"kind:", false, "/fake/etcd settled"},
		{"kind:", false, "bad"},
		{"", false, "none"},
	} {
		var err error
		if step.file == "" {
			err = os.RemoveAll(path)
		} else {
			err = os.WriteFile(path, []byte(step.file), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		s.readManifests(step.settled)
		if got := seen(); got != step.want {
			t.Errorf("at step %d the wanted pod is %q, want %q", i, got, step.want)
		}
		s.backingOff = true
	}
}

// A new manifest's etcd does not wait for the old one's back-off, here an hour.
func TestBackOffEndsWithTheManifest(t *testing.T) {
	b := newBareHost(t, Config{BackOff: BackOff{First: time.Hour, Most: time.Hour}})
	b.declare(t, "exit 1")
	becomes(t, "its next start is put off", func() bool {
		items, _ := b.History.Since(0)
		return slices.ContainsFunc(items, func(n lifecycle.Status) bool { return n.Event != nil && n.Event.Kind == harness.EtcdBackOff })
	})
	b.declare(t, "exec sleep 3600")
	becomes(t, "the mended etcd runs", func() bool { return running(b.state()) })
	if s := b.state(); s.Starts != 3 || s.Exits != 2 {
		t.Errorf("%d starts and %d exits, want 3 and 2", s.Starts, s.Exits)
	}
	if err := os.Remove(b.manifest); err != nil {
		t.Fatal(err)
	}
	becomes(t, "etcd stops", func() bool { return stopped(b.state()) })
}

// bareHost is a running kubelet whose etcd is this machine's sh.
type bareHost struct {
	*Kubelet
	etcd, manifest string
}

func newBareHost(t *testing.T, config Config) bareHost {
	t.Helper()
	k := newKubelet(t, config)
	b := bareHost{k, filepath.Join(t.TempDir(), "etcd"), filepath.Join(k.config.ManifestDir, "etcd.yaml")}
	if err := os.Symlink("/bin/sh", b.etcd); err != nil {
		t.Fatal(err)
	}
	go k.Run(t.Context(), t.Context())
	t.Cleanup(func() { <-k.stopped })
	return b
}

// declare puts a manifest in place whose etcd is a script.
func (b bareHost) declare(t *testing.T, script string) {
	t.Helper()
	text := strings.Replace(harness.Manifest("m1", nil), "- etcd\n", fmt.Sprintf("- %s\n    - -c\n    - %q\n", b.etcd, script), 1)
	if err := os.WriteFile(b.manifest, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (b bareHost) state() harness.EtcdState {
	n, _ := b.History.Latest()
	return n.State
}

func TestEtcdThatIgnoresSIGTERMIsKilledAfterTheGrace(t *testing.T) {
	k := newKubelet(t, Config{Grace: 100 * time.Millisecond})
	run, err := k.startEtcd(staticpod.Pod{Argv: []string{"/bin/sh", "-c", "trap '' TERM; echo ready; while :; do sleep 1; done"}, Dir: "/"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	if _, err := k.log.Fetch(ctx); err != nil {
		t.Fatal(err)
	}
	k.running = run
	cancel()
	began := time.Now()
	k.Run(ctx, context.Background())
	if took := time.Since(began); took < k.config.Grace {
		t.Errorf("etcd ended after %v, want at least the grace period of %v", took, k.config.Grace)
	}
	n, _ := k.History.Latest()
	if n.State.LastExit == nil || n.State.LastExit.Signal != "killed" || !n.State.LastExit.Asked {
		t.Errorf("it ended as %+v", n.State.LastExit)
	}
}

func TestTheKillIsDueAtTheEndOfTheGrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const grace = 100 * time.Millisecond
		k := newKubelet(t, Config{})
		k.running = &etcdProcess{}
		k.stopping = true // so that no signal is sent
		began := time.Now()
		k.stop(grace)
		if got := (<-k.grace.C).Sub(began); got != grace {
			t.Errorf("the kill is due after %v, want %v", got, grace)
		}
	})
}

// With any grace period but the configured 0, SIGTERM would end this etcd.
func TestShutdownUsesTheConfiguredGrace(t *testing.T) {
	k := newKubelet(t, Config{})
	k.config.Grace = 0
	run, err := k.startEtcd(staticpod.Pod{Argv: []string{"/bin/sh", "-c", "exec sleep 3600"}, Dir: "/"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	k.running = run
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	k.Run(ctx, t.Context())
	if n, _ := k.History.Latest(); n.State.LastExit == nil || n.State.LastExit.Signal != "killed" {
		t.Errorf("got the exit %+v, want the signal killed", n.State.LastExit)
	}
}

// newKubelet returns a kubelet on this machine, with its own directory of manifests.
func newKubelet(t *testing.T, config Config) *Kubelet {
	t.Helper()
	ready := make(chan struct{})
	close(ready)
	config.Grace = cmp.Or(config.Grace, 10*time.Second)
	config.Listing = cmp.Or(config.Listing, time.Hour)
	config.BackOff.Reset = time.Hour
	config.ManifestDir, config.LogPath = t.TempDir(), filepath.Join(t.TempDir(), "etcd.log")
	config.Parent, config.Ready, config.Forward = anyThread{}, ready, func(p etcdconfig.Process) ([]string, []string, func()) { return p.Args, p.Env, func() {} }
	return New(config)
}

type anyThread struct{}

func (anyThread) Start(start func() error) error { return start() }

func fakeManifest(args ...string) string {
	return strings.Replace(harness.Manifest("m1", nil), "- etcd\n", "- /fake/etcd\n    - "+strings.Join(args, "\n    - ")+"\n    env: [{name: ETCD_DATA_DIR, value: /var/lib/etcd}]\n", 1)
}

func becomes(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := wait.Until(ctx, 10*time.Millisecond, what, func(context.Context) (bool, string) { return holds(), "" }); err != nil {
		t.Fatal(err)
	}
}

func running(s harness.EtcdState) bool { return s.PID != 0 && !s.Paused }
func stopped(s harness.EtcdState) bool { return s.PID == 0 && !s.Manifest }
