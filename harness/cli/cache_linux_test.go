package cli

import (
	"context"
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// watchReads returns a function that counts how often a file was opened and read since its last call.
func watchReads(t *testing.T, file string) func() int {
	t.Helper()
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(fd) })
	// The kernel merges equal events that follow each other, so each opening has at most one IN_ACCESS.
	if _, err := unix.InotifyAddWatch(fd, file, unix.IN_OPEN|unix.IN_ACCESS); err != nil {
		t.Fatal(err)
	}

	return func() (reads int) {
		events := make([]byte, 1<<20)
		n, _ := unix.Read(fd, events) // it fails if there is no event
		for event := range slices.Chunk(events[:max(n, 0)], unix.SizeofInotifyEvent) {
			if mask := binary.NativeEndian.Uint32(event[4:]); mask == unix.IN_ACCESS {
				reads++
			}
		}
		return reads
	}
}

func TestPlanningReadsAndAnalyzesItsInputsOnce(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
	p := newPlanApp(t)
	readsOf := map[string]func() int{}
	for _, file := range []string{"cluster/cluster.yaml", "cluster/m1/etc/default/etcd", "runbooks/replace-member.sh"} {
		readsOf[file] = watchReads(t, file)
	}

	for _, c := range []struct {
		line     string
		code     int
		analyses map[string]int
	}{
		// member-lost has three victims on two sets of hosts. Two more disasters each pass a different victim.
		// A rollback passes other arguments than a restore.
		{"test --dry-run", exitHeld, map[string]int{"restore.sh": 2, "rebuild.sh": 1, "replace-member.sh": 8, "free-quota.sh": 1}},
		{"run member-lost --cluster ./cluster --runbook runbooks/replace-member.sh --victim each --dry-run", exitHeld, map[string]int{"replace-member.sh": 1}},
		{"status", exitInconclusive, map[string]int{"replace-member.sh": 0}},
	} {
		p.call(c.line, c.code)
		for file, reads := range readsOf {
			if got := reads(); got != 1 {
				t.Errorf("%s: got %d reads of %s, want 1", c.line, got, file)
			}
		}
		for script, want := range c.analyses {
			if got := p.cache.Count(script); got != want {
				t.Errorf("%s: got %d analyses of %s, want %d", c.line, got, script, want)
			}
		}
	}
}

func TestOtherCommandsReadTheClusterOnce(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
	p := newPlanApp(t)
	reads := watchReads(t, "cluster/cluster.yaml")

	for _, line := range []string{
		"policy --dry-run",
		"runbook new data-lost --cluster ./cluster",
		"init " + t.TempDir() + " --cluster ./cluster",
	} {
		p.call(line, exitHeld)
		if got := reads(); got != 1 {
			t.Errorf("%s: got %d reads of cluster.yaml, want 1", line, got)
		}
	}
}

func TestADrillReadsItsFilesWhenItStarts(t *testing.T) {
	p := newPlanApp(t)
	p.call("test quota-exceeded", exitHeld)
	job := p.jobs[0]

	for file, want := range map[string]string{"runbooks/free-quota.sh": "CRLF", "cluster/cluster.yaml": "cluster.yaml"} {
		original := fileText(t, file)
		writeInput(t, file, "#!/bin/sh\r\n[")
		if _, err := drill.Run(t.Context(), noContainers{}, job.Scenario, job.Options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("after a change to %s: got the error %v, want one about %s", file, err, want)
		}
		writeInput(t, file, original)
	}
}

func TestChecksumsDescribeTheFilesAtTheStartOfEachDrill(t *testing.T) {
	p := newPlanApp(t)
	run := p.run
	p.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		if err := os.WriteFile(o.RunbookName, []byte("#!/bin/sh\necho edited\n"), 0o700); err != nil {
			return reports.Report{}, err
		}
		return run(ctx, rt, sc, o)
	}

	p.call("test quota-exceeded --repeat 2", exitHeld)
	if first := p.jobs[0].Options.Batch.RunbookSHA256; first == p.jobs[1].Options.Batch.RunbookSHA256 {
		t.Errorf("got the checksum %s before and after an edit, want two different ones", first)
	}
}
