//go:build linux

package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// markedRun is one process of firedrill with the marked snapshot.
type markedRun struct {
	*privacyLab
	privacyCase
	t *testing.T

	dir       string // its working directory, which every user can enter
	hostFlags []string
	log       *runLog
	firedrill *exec.Cmd
	exited    chan struct{}
	known     map[processID]bool // the processes that were seen to belong to the run
}

// tempDir is the run's TMPDIR.
func (r *markedRun) tempDir() string { return filepath.Join(r.dir, "tmp") }

// resultsDir has the directory of --out, and all reports.
func (r *markedRun) resultsDir() string { return filepath.Join(r.dir, "results") }

func (lab *privacyLab) newRun(t *testing.T, c privacyCase) *markedRun {
	r := &markedRun{privacyLab: lab, privacyCase: c, t: t, known: map[processID]bool{}}

	// The caller's TMPDIR may be private, which would hide wrong permissions below it.
	var err error
	r.dir, err = os.MkdirTemp("/tmp", "privacy-")
	r.must(err)
	t.Cleanup(func() { r.must(os.RemoveAll(r.dir)) })
	for _, dir := range []string{r.dir, r.tempDir(), r.resultsDir()} {
		r.must(os.MkdirAll(dir, 0o755))
		r.must(os.Chmod(dir, 0o755))
	}
	r.must(os.Symlink(lab.binary, filepath.Join(r.dir, "etcdctl")))

	r.hostFlags = r.prepareHosts()
	t.Cleanup(r.removeLeftovers)
	return r
}

func (r *markedRun) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// prepareHosts returns the flags that choose the kind of host. It skips the test if this machine has no such hosts.
func (r *markedRun) prepareHosts() []string {
	switch r.hosts {
	case processHosts:
		return []string{"--runtime=process"}
	case podHosts:
		r.createNamespace()
		return []string{
			"--runtime=kubernetes", "--kubeconfig=" + r.node.Kubeconfig, "--namespace=" + r.namespace(),
			"--image=" + podImage, "--image-pull-policy=Never", "--storage-size=1Gi",
		}
	}

	hasEngine, err := condition("engine")
	r.must(err)
	if !hasEngine {
		r.t.Skip("no container engine answers")
	}
	return []string{"--runtime=container"}
}

// arguments returns the command line of a run that is going to have this ending.
func (r *markedRun) arguments(ending runEnding) []string {
	common := slices.Concat([]string{r.command}, r.hostFlags, []string{
		"--members=1", "--report=results/report.json", "--junit=results/junit.xml", "--html=results/report.html",
	})
	if r.command == "rehearse" {
		return append(common, r.snapshot, "--verify="+r.writeScript(ending), "--prometheus=results/metrics.prom", "--verbose")
	}

	drill := slices.Concat(common, []string{"--preload-from=" + r.snapshot, "--out=results/runs", "--markdown=results/report.md", "--within=10m", "--verbose"})
	if r.hosts == realHosts {
		drill = append(drill, "--cluster="+cmp.Or(r.cluster, "systemd"), "--base-image="+debian.BaseImage(r.t))
	}
	switch {
	case r.command == "policy":
		return append(drill, "--interval=5s", "--repeat=1", "--rate=40", "--csv=results/runs.csv", "--verbose", "--runbook="+r.writeScript(ending))
	case r.script != "":
		return append(drill, "data-lost", "--rate=40", "--runbook="+r.writeScript(ending))
	case ending == endsViolated: // this procedure hands out revisions twice, which is a hazard
		return append(drill, "etcd-snapshot-restore-no-bump", "--strict")
	}
	return append(drill, "etcd-snapshot-restore-no-bump")
}

// writeScript writes the case's script, and returns its path. The script fails at its end if the run is to be violated.
func (r *markedRun) writeScript(ending runEnding) string {
	script := []byte("#!/bin/bash\n")
	for _, name := range []string{"common.sh", r.script} {
		part, err := os.ReadFile(filepath.Join("testdata", "privacy", name))
		r.must(err)
		script = append(script, part...)
	}
	if ending == endsViolated {
		script = append(script, "exit 1\n"...)
	}

	path := filepath.Join(r.dir, "script", r.script)
	r.must(os.Mkdir(filepath.Dir(path), 0o755))
	r.must(os.WriteFile(path, script, 0o755))
	return path
}

// newCommand returns a command of firedrill that has none of the caller's defaults.
func (r *markedRun) newCommand(args ...string) *exec.Cmd {
	cmd := exec.Command(r.binary, args...)
	cmd.Dir = r.dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FIREDRILL_") })
	cmd.Env = append(cmd.Env, "TMPDIR="+r.tempDir())
	return cmd
}

// firstBackup is a part of the line for pausesAtBackup. At least two lines follow before the strike.
const firstBackup = "backup backup-001"

func (r *markedRun) start(ending runEnding, moreFlags ...string) {
	pauseAt := ""
	if r.pausesAtBackup {
		pauseAt = firstBackup
	}
	log, output, err := newRunLog(pauseAt)
	r.must(err)
	defer output.Close()
	r.log = log

	r.firedrill = r.newCommand(append(r.arguments(ending), moreFlags...)...)
	r.firedrill.Stdout = output
	r.firedrill.Stderr = output
	r.must(r.firedrill.Start())
	if self, ok := readProcess(r.firedrill.Process.Pid); ok {
		r.known[self.processID] = true
	}

	r.exited = make(chan struct{})
	go func() {
		defer close(r.exited)
		_ = r.firedrill.Wait() // expectExit reads the status
	}()
	r.t.Cleanup(func() {
		_ = r.firedrill.Process.Kill() // it has usually ended
		r.log.resume()
		<-r.exited
		if r.t.Failed() {
			r.t.Logf("the log of firedrill:\n%s", r.log)
		}
	})
}

func (r *markedRun) hasExited() bool {
	select {
	case <-r.exited:
		return true
	default:
		return false
	}
}

// sleepCommand is the command in which the scripts wait.
const sleepCommand = "sleep 86399"

// sleeper returns the process in which the script waits.
func (r *markedRun) sleeper() (runProcess, bool) {
	for _, p := range r.processes() {
		if p.command == sleepCommand {
			return p, true
		}
	}
	return runProcess{}, false
}

// awaitPause waits until the run stands still while its cluster serves the marked value.
func (r *markedRun) awaitPause() {
	r.awaitWithin(10*time.Minute, "the run pauses", func() (bool, string) {
		if r.hasExited() {
			r.t.Fatalf("firedrill ended with %v, want it to pause while it serves the data", r.firedrill.ProcessState)
		}
		if r.pausesAtBackup {
			return r.log.isPaused(), "it has not printed " + firstBackup
		}
		_, sleeps := r.sleeper()
		return sleeps, "its script does not sleep"
	})
}

// resume lets a paused run go on.
func (r *markedRun) resume() {
	r.log.resume()
	if sleeper, ok := r.sleeper(); ok {
		r.must(syscall.Kill(sleeper.pid, syscall.SIGKILL))
	}
}

func (r *markedRun) signal(s syscall.Signal) {
	r.processes() // the last chance to recognize the descendants of firedrill
	r.must(r.firedrill.Process.Signal(s))
}

// exitBySignal is the exit code of a process that a signal has ended.
const exitBySignal = -1

// expectExit waits until firedrill has ended. A machine that was too busy for a verdict may have made the run inconclusive.
func (r *markedRun) expectExit(want int) {
	r.awaitWithin(10*time.Minute, "firedrill ends", func() (bool, string) { return r.hasExited() && r.log.isComplete(), "it runs" })

	got := r.firedrill.ProcessState.ExitCode()
	wantsVerdict := want == exitHeld || want == exitViolated
	wasTooBusy := got == exitInconclusive && needs.BlamesDelay(r.log.String())
	if wantsVerdict && wasTooBusy {
		r.t.Log("the run was inconclusive, because this machine was too busy")
		return
	}
	if got != want {
		r.t.Errorf("exit code: got %d, want %d", got, want)
	}
}

// await fails the test unless a condition comes true. Its limit is far above the 30 seconds that hosts may take to stop,
// because the machine may be busy. The test of package watchdog checks that time.
func (r *markedRun) await(what string, done func() (ok bool, state string)) {
	r.t.Helper()
	begun := time.Now()
	if err := pollUntil(r.t.Context(), 90*time.Second, done); err != nil {
		r.t.Errorf("want that %s, but %v", what, err)
		return
	}
	r.t.Logf("%s after %v", what, time.Since(begun).Round(100*time.Millisecond))
}

// awaitWithin ends the test unless a condition comes true.
func (r *markedRun) awaitWithin(limit time.Duration, what string, done func() (ok bool, state string)) {
	r.t.Helper()
	if err := pollUntil(r.t.Context(), limit, done); err != nil {
		r.t.Fatalf("want that %s, but %v", what, err)
	}
}

func pollUntil(ctx context.Context, limit time.Duration, done func() (ok bool, state string)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		ok, state := done()
		if ok {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("after %v %s", limit, state)
		case <-time.After(250 * time.Millisecond):
		}
	}
}
