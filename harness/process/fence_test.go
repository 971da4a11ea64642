//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// inFence starts this test binary as an inmate of a host whose disk is root.
// It and a child of its own, in another session, ignore every signal they can.
func inFence(t *testing.T, f fence, l *agent.Parent, root string) *os.Process {
	t.Helper()
	for _, dir := range []string{root, filepath.Join(root, "tmp")} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := copyProgram("/proc/self/exe", filepath.Join(root, "inmate")); err != nil {
		t.Fatal(err)
	}
	stdin, lifeline, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	said, stdout, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	p, err := startFrom(l, "/inmate", []string{inmateName, "parent"}, &os.ProcAttr{
		Dir: "/", Env: []string{}, Files: []*os.File{stdin, stdout, os.Stderr}, Sys: f.attr(root),
	})
	stdin.Close()
	stdout.Close()
	t.Cleanup(func() { lifeline.Close(); said.Close() })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = p.Kill()
		_, _ = p.Wait()
		if _, err := eviction.End(context.Background(), chrootedIn(root)); err != nil {
			t.Error(err)
		}
	})
	if err := said.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	var line string
	if _, err := fmt.Fscanln(said, &line); err != nil || line != "up" {
		t.Fatalf("the inmate said %q, %v", line, err)
	}
	return p
}

const inmateName = "firedrill-test-inmate"

// inmateMain is the inmate's side.
func inmateMain(args []string) bool {
	if len(args) != 2 || args[0] != inmateName {
		return false
	}
	for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGHUP, syscall.SIGINT} {
		ignore(sig)
	}
	var lifeline *os.File // stays open as long as we live
	if args[1] == "parent" {
		r, w, err := os.Pipe()
		lifeline = w
		if err == nil {
			child := exec.Command("/inmate", "child")
			child.Args[0] = inmateName
			child.Env = []string{}
			child.Stdin, child.Stdout, child.Stderr = r, os.Stdout, os.Stderr
			child.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // and no parent-death signal
			err = child.Start()
		}
		if err != nil {
			fmt.Println("bad", err)
			os.Exit(1)
		}
	} else {
		fmt.Println("up")
	}
	// A test that fails to end it must not leave it for ever.
	<-time.After(inmateLimit)
	runtime.KeepAlive(lifeline)
	os.Exit(1)
	return true
}

const inmateLimit = time.Minute

func ours(t *testing.T, root string) int {
	t.Helper()
	found, err := eviction.Find(chrootedIn(root))
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range found {
		i.Close()
	}
	return len(found)
}

func newTestParent(t *testing.T) *agent.Parent {
	l := agent.NewParent()
	t.Cleanup(l.Close)
	return l
}

// TestSweepEndsProcesses gives up a drill in which processes still run.
func TestSweepEndsProcesses(t *testing.T) {
	needs.Declare(t, needs.Hosts) // it requires a static binary
	needRoot(t)
	base := t.TempDir()
	own, err := owner.Claim(base, "d1")
	if err != nil {
		t.Fatal(err)
	}
	root := filepath.Join(own.Dir(), rackDir, "hosts", "m1", "root")
	inFence(t, fence{}, newTestParent(t), root)
	if lines, err := Sweep(t.Context(), base); err != nil || len(lines) != 0 || ours(t, root) != 2 {
		t.Fatalf("the living were swept: %q, %v", lines, err)
	}
	if err := own.Release(true); err != nil {
		t.Fatal(err)
	}
	lines, err := Sweep(t.Context(), base)
	if err != nil || len(lines) != 1 || !strings.HasSuffix(lines[0], "stopped 2 processes") {
		t.Errorf("swept %q, %v", lines, err)
	}
	if n := ours(t, root); n != 0 {
		t.Errorf("%d processes were not swept", n)
	}
}

// TestSweepClearsTheDesk gives up a drill of which there is nothing but a desk.
func TestSweepClearsTheDesk(t *testing.T) {
	base := t.TempDir()
	desk, err := operator.OpenDesk(base, "d1")
	if err != nil {
		t.Fatal(err)
	}
	if lines, err := Sweep(t.Context(), base); err != nil || len(lines) != 0 {
		t.Fatalf("the living were swept: %q, %v", lines, err)
	}
	if err := desk.Close(true); err != nil {
		t.Fatal(err)
	}
	lines, err := Sweep(t.Context(), base)
	if err != nil || len(lines) != 1 {
		t.Errorf("swept %q, %v", lines, err)
	}
	if _, err := os.Stat(base); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("there is still something: %v", err)
	}
}

func TestWithin(t *testing.T) {
	for _, c := range []struct {
		path string
		want bool
	}{
		{"/b/d/m1", true}, {"/b/d/m1/var", true}, {"/b/d/m1 (deleted)", true}, {"/b/d/m1/var (deleted)", true},
		{"/b/d/m10", false}, {"/b/d", false}, {"/", false}, {"", false},
	} {
		if got := within("/b/d/m1", c.path); got != c.want {
			t.Errorf("within(%q) is %v", c.path, got)
		}
	}
}

// TestFenceForbidden runs New where user namespaces are used up, as an ordinary
// user: in a user namespace that allows none within.
func TestFenceForbidden(t *testing.T) {
	needs.Declare(t, needs.Hosts) // it requires a static binary
	needRoot(t)
	dir := openDir(t)
	outer := exec.Command(publicCopy(t, dir))
	outer.Env = append(os.Environ(), "TMPDIR="+dir, forbiddenStage+"=outer")
	outer.Dir = "/"
	outer.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: 0, Size: 1}, {ContainerID: nobody, HostID: nobody, Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: 0, Size: 1}, {ContainerID: nobody, HostID: nobody, Size: 1}},

		GidMappingsEnableSetgroups: true,
	}
	out, err := outer.CombinedOutput()
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSPC) {
		t.Skip("user namespaces are forbidden here anyway:", err)
	}
	for _, want := range []string{"not permitted on this system", "user.max_user_namespaces", "sudo", "--runtime container"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("New said %q (%v), without %q", out, err, want)
		}
	}
}

const (
	forbiddenStage = "FIREDRILL_TEST_FORBIDDEN"
	nobody         = 65534
)

func forbiddenMain() bool {
	switch os.Getenv(forbiddenStage) {
	case "outer":
		if err := os.WriteFile("/proc/sys/user/max_user_namespaces", []byte("0"), 0); err != nil {
			fmt.Println(err)
			return true
		}
		inner := exec.Command("/proc/self/exe")
		inner.Env = append(os.Environ(), forbiddenStage+"=inner")
		inner.Stdout, inner.Stderr = os.Stdout, os.Stderr
		inner.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		if err := inner.Run(); err != nil {
			fmt.Println(err)
		}
		return true
	case "inner":
		_, err := New(Options{})
		fmt.Println(err)
		return true
	}
	return false
}

func needRoot(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("needs root, to chroot without a user namespace")
	}
	if err := unix.Access("/proc/self/exe", unix.R_OK); err != nil {
		t.Skip("needs /proc:", err)
	}
}
