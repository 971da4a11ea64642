package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/fixtures/required"
	"github.com/etcd-firedrill/firedrill/fixtures/s3gateway"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/sidebyside"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/onenode"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// The test binary is the command, the agent and etcd too, as the command is.
// manualVariable tells the command that a script starts where the manual is.
const manualVariable = "FIREDRILL_TEST_MANUAL"

// manualHome has the manual, which cmd/firedrill embeds. It is found before any test changes the directory.
var manualHome = func() string {
	home, _ := filepath.Abs("../../cmd/firedrill") // without a working directory, reading the manual fails
	return cmp.Or(os.Getenv(manualVariable), home)
}()

var manualFiles = os.DirFS(manualHome)

func TestMain(m *testing.M) {
	s3gateway.Main()
	if RunHostProgram(os.Args) {
		return
	}
	onenode.Main()
	if filepath.Base(os.Args[0]) == "kube-apiserver" { // see fakeControlPlane
		fmt.Println("Kubernetes", filepath.Base(filepath.Dir(os.Args[0])))
		return
	}
	if filepath.Base(os.Args[0]) != "firedrill" { // as the command, it gets the variables of a test
		forgetDefaults()
	}
	testscript.Main(sidebyside.Tests{M: m}, map[string]func(){
		"firedrill":        func() { os.Exit(Main(os.Args[1:], manualFiles)) },
		accessProbeCommand: accessProbeMain,
	})
}

// forgetDefaults removes the caller's FIREDRILL_ variables, because they set the defaults of flags. Those of the tests stay.
func forgetDefaults() {
	ofTests := []string{"FIREDRILL_REQUIRE", "FIREDRILL_PAGES", "FIREDRILL_JOB", "FIREDRILL_SEARCH", "FIREDRILL_BENCH_DRILL", "FIREDRILL_TEST_BINARY", onenode.Running, needs.Variable}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		if strings.HasPrefix(name, "FIREDRILL_") && !slices.Contains(ofTests, name) {
			_ = os.Unsetenv(name) // it fails only for an invalid name
		}
	}
}

// How the command line reads, verb by verb: see testdata/script.
func TestScripts(t *testing.T) { runScripts(t, "testdata/script") }

// A game day, a schedule and a CI job on real hosts: see testdata/realhosts.
func TestRealHostsScripts(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	runScripts(t, "testdata/realhosts", "FIREDRILL_BASE_IMAGE="+debian.BaseImage(t), "DOCKER_HOST="+os.Getenv("DOCKER_HOST"))
}

func runScripts(t *testing.T, dir string, env ...string) {
	testscript.Run(t, testscript.Params{
		Dir:                 dir,
		RequireExplicitExec: true,
		Condition:           condition,
		Setup: func(e *testscript.Env) error {
			e.Values[testKey{}] = e.T()
			e.Values[fakeDrillKey], e.Vars = &fakeDrill{}, append(e.Vars, env...)
			// Beneath $WORK the path of a desk's socket may be longer than a socket's can be.
			tmp, err := os.MkdirTemp("", "")
			e.Setenv("TMPDIR", tmp)
			e.Setenv(manualVariable, manualHome)
			e.Setenv("BUILT_IN_VERSION", embedded.Version)
			e.Setenv("XDG_CONFIG_HOME", filepath.Join(e.WorkDir, ".config")) // for the private salt
			e.Defer(func() { _ = os.RemoveAll(tmp) })
			return err
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"needs":     declareNeeds,
			"bucket":    bucket,
			"estate":    estate,
			"heard":     heard,
			"exits":     exits,
			"interrupt": interrupt,
			"damage":    damage,
			"nothing":   nothing,
			"snapshot":  writeSnapshot,
			"canary":    canary,
			"silent":    silent,
			"engine":    fakeEngine,
			"kubebin":   fakeControlPlane,
		},
	})
}

// testKey is the key of a script's *testing.T among its values.
type testKey struct{}

// needs NEED… skips the rest of the script unless these needs are requested.
func declareNeeds(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: needs NEED…")
	}
	var needed []needs.Need
	for _, word := range args {
		needed = append(needed, needs.Need(word))
	}
	needs.Declare(ts.Value(testKey{}).(needs.T), needed...)
}

// condition knows [engine]: a container engine answers, or has to; [static]: this program can run on hosts; and
// [admin]: this is root, who can create namespaces and drop capabilities.
func condition(name string) (bool, error) {
	if name == "static" {
		return embedded.Static() == nil, nil
	}
	if name == "admin" {
		return exec.Command("unshare", "--mount", "--net", "setpriv", "--bounding-set=-all", "true").Run() == nil, nil
	}
	if name != "engine" {
		return false, fmt.Errorf("unknown condition %q", name)
	}
	if required.Is(required.Container) {
		return true, nil // what needs it fails without
	}
	_, absent := container.Available(context.Background())
	return absent == nil, nil
}

// bucket NAME starts an S3 server that others wrote, with this bucket, whose directory
// is $BUCKET, and lets the script have its credentials, and $S3_ENDPOINT.
func bucket(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: bucket NAME")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Minute)
	defer cancel()
	gateway, err := s3gateway.Start(ctx, "../../fixtures/versitygw", args[0])
	ts.Check(err)
	ts.Defer(func() { ts.Check(gateway.Close()) })
	for name, value := range map[string]string{
		"BUCKET": filepath.Join(gateway.Dir, args[0]), "S3_ENDPOINT": gateway.Endpoint,
		"AWS_ACCESS_KEY_ID": gateway.AccessKey, "AWS_SECRET_ACCESS_KEY": gateway.SecretKey, "AWS_REGION": "us-east-1",
	} {
		ts.Setenv(name, value)
	}
}

// exits CODE program args… runs a program that must end with this exit code. A drill that
// this machine had no time for has judged nothing, and is run once more.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE program [args…]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(args[1], args[2:]...)
	if err != nil && want < exitInconclusive && needs.BlamesDelay(ts.ReadFile("stdout")) {
		ts.Logf("%s", needs.Repeated)
		err = ts.Exec(args[1], args[2:]...)
	}
	var exit *exec.ExitError
	switch {
	case err == nil && want == 0:
	case errors.As(err, &exit) && exit.ExitCode() == want:
	default:
		ts.Fatalf("%s ended with %v, want exit status %d", args[1], err, want)
	}
}

// interrupt CODE SIGNAL TEXT program args… runs a program, sends it the signal
// once it has printed TEXT, and expects this exit code, -1 after KILL. What it
// said on standard error is left in the file "interrupted".
func interrupt(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 4 {
		ts.Fatalf("usage: interrupt CODE SIGNAL TEXT program [args…]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	args = args[1:]
	sig := map[string]syscall.Signal{"INT": syscall.SIGINT, "TERM": syscall.SIGTERM, "KILL": syscall.SIGKILL, "HUP": syscall.SIGHUP}[args[0]]
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	program, err := exec.LookPath(args[2])
	ts.Check(err)
	c := exec.CommandContext(ctx, program, args[3:]...)
	c.Dir = ts.Getenv("WORK")
	c.Env = append(os.Environ(), "TMPDIR="+ts.Getenv("TMPDIR"), "HOME="+ts.Getenv("HOME"), "DOCKER_HOST="+ts.Getenv("DOCKER_HOST"),
		realstep.SocketVariable+"="+ts.Getenv(realstep.SocketVariable), realstep.ByVariable+"="+ts.Getenv(realstep.ByVariable))
	var said bytes.Buffer
	c.Stderr = &said
	printed, err := c.StdoutPipe()
	ts.Check(err)
	ts.Check(c.Start())
	var seen strings.Builder
	for lines := bufio.NewScanner(printed); lines.Scan() && sig != 0; {
		seen.WriteString(lines.Text() + "\n")
		if strings.Contains(lines.Text(), args[1]) {
			ts.Check(c.Process.Signal(sig))
			sig = 0
		}
	}
	_, err = io.Copy(io.Discard, printed)
	ts.Check(err)
	err = c.Wait()
	ts.Check(os.WriteFile(ts.MkAbs("interrupted"), said.Bytes(), 0o600))
	switch {
	case sig != 0:
		ts.Fatalf("it ended with %v before it printed %q:\n%s%s", err, args[1], seen.String(), said.String())
	case c.ProcessState.ExitCode() != want:
		ts.Fatalf("it ended with %v, want exit code %d:\n%s", err, want, said.String())
	}
}

// damage HOW FILE cuts a file in half, or flips a bit in its middle.
func damage(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: damage cut|flip FILE")
	}
	path := ts.MkAbs(args[1])
	content, err := os.ReadFile(path)
	ts.Check(err)
	if len(content) < 2 {
		ts.Fatalf("%s is too short to be damaged", path)
	}
	middle := len(content) / 2
	if args[0] == "cut" {
		content = content[:middle]
	} else {
		content[middle] ^= 1
	}
	ts.Check(os.WriteFile(path, content, 0o600))
}

// nothing: no process lives in a directory under $TMPDIR, and no drill has one.
// With the argument "soon", it waits for that.
func nothing(ts *testscript.TestScript, neg bool, args []string) {
	left := leftovers(ts)
	if slices.Contains(args, "soon") {
		tick := time.Tick(50 * time.Millisecond)
		for deadline := time.Now().Add(time.Minute); len(left) > 0 && time.Now().Before(deadline); left = leftovers(ts) {
			<-tick
		}
	}
	if (len(left) == 0) == neg {
		ts.Fatalf("left behind: %v", left)
	}
}

// leftovers returns the processes and directories of the script's hosts.
func leftovers(ts *testscript.TestScript) (left []string) {
	base := filepath.Join(ts.Getenv("TMPDIR"), "firedrill-"+strconv.Itoa(os.Geteuid()))
	roots, err := filepath.Glob("/proc/[0-9]*/root")
	ts.Check(err)
	for _, link := range roots {
		if root, err := os.Readlink(link); err == nil && strings.HasPrefix(root, base) {
			left = append(left, link+" is "+root)
		}
	}
	entries, err := os.ReadDir(base)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		ts.Check(err)
	}
	for _, e := range entries {
		if e.IsDir() {
			left = append(left, filepath.Join(base, e.Name()))
		}
	}
	return left
}
