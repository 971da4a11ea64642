package drill_test

import (
	"archive/tar"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

func onEveryone(name, script string) harness.Step {
	return harness.Step{Name: name, On: harness.Everyone, Do: harness.Script(script)}
}

// What a procedure that refuses did to the hosts' disks is seen, though no etcd ran
// that could have told of it; and where nothing was done, nothing is.
func TestDiskChangesOfARefusingProcedureAreSeen(t *testing.T) {
	t.Parallel()
	refuses := onEveryone("check the site", "echo two are needed; exit 1")
	refuses.Precondition = true
	for name, c := range map[string]struct {
		does string
		want harness.Verdict
		says string
	}{
		"nothing":          {"ls /", harness.Inconclusive, "there was no host to query"},
		"it wipes":         {"rm -rf " + harness.DataDir, harness.Violated, harness.DataDir + " is gone on m1"},
		"it leaves a file": {"cp -a /var/lib/etcd/member/snap/db /var/lib/etcd/member/wal/1.wal", harness.Violated, "/var/lib/etcd/member/wal/1.wal is new on m1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s := stopped()
			s.Recover = stepList{onEveryone("do it", c.does), refuses}
			s.Promises = []harness.Check{check.NothingChanged{}}
			report, err := r.run(t.Context(), t, s, drill.Options{Patience: time.Second})
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range report.Findings {
				if f.Kind == harness.Promise && (f.Verdict != c.want || !strings.Contains(f.Detail, c.says)) {
					t.Errorf("%s: %s %q, want %s: …%s…", f.Verdict, f.Detail, f.Offending, c.want, c.says)
				}
			}
		})
	}
}

// What a step printed and how it ended is in the transcript and in the evidence, and the host's data are
// saved. internal/recoverer/testdata has the other ways in which a procedure fails.
func TestFailedStepIsRecordedAndDataAreSaved(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := stopped(onEveryone("give up", "echo going down; echo and why >&2; exit 3"))
	s.Promises = []harness.Check{check.ProcedureCompleted{}}
	report, err := r.run(t.Context(), t, s, drill.Options{KeepData: true})
	if err != nil || report.Verdict != harness.Violated {
		t.Fatalf("got %s, %v: %+v, want the verdict violated", report.Verdict, err, report.Findings)
	}
	ev := r.evidence(t)
	says(t, ev.Procedure.Failed, "step 3 (give up) on m1 exited with status 3", "going down", "and why")
	says(t, ev.Steps[len(ev.Steps)-1].Command, "echo going down")
	says(t, read(t, r.latest(t), "transcript.txt"), "$ echo going down; echo and why >&2; exit 3", "    going down\n    and why\n  exit status 3, ")
	dataOf(t, r.latest(t), "m1")
}

// What is absent while the recovery runs is also absent after a kill.
func TestEvidenceNeverHasBackupsOrDataDirectories(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	expectNoData := func(when string) {
		for _, pattern := range []string{"backups", "on-its-way", "*.db", "hosts/*/*data.tar*"} {
			if found, _ := filepath.Glob(filepath.Join(r.latest(t), pattern)); len(found) > 0 {
				t.Errorf("got %q %s, want no data", found, when)
			}
		}
	}
	s := stopped(harness.Step{Name: "look", Do: act(func(context.Context, harness.Host) (harness.Output, error) {
		expectNoData("during the recovery")
		return harness.Output{}, nil
	})}, onEveryone("give up", "exit 3"))
	s.Backups.Every = 200 * time.Millisecond
	s.Promises = []harness.Check{check.ProcedureCompleted{}}
	report, err := r.run(t.Context(), t, s, drill.Options{PreloadKeys: 1})
	if err != nil || report.Verdict != harness.Violated || len(report.Backups) == 0 {
		t.Fatalf("got %s, %v and the backups %v, want a failed drill with a backup", report.Verdict, err, report.Backups)
	}
	expectNoData("at the end")
}

// A host that is off is the procedure's to deal with, and its data directory
// cannot be saved: that is told, and no more.
func TestStepOnAHostThatIsOffIsAFinding(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := stopped()
	s.Break = []harness.Fault{fault.PowerOff{Who: harness.Everyone}}
	s.Promises = []harness.Check{check.ProcedureCompleted{}}
	report, err := r.run(t.Context(), t, s, drill.Options{Patience: time.Second, KeepData: true})
	if err != nil || report.Verdict != harness.Violated {
		t.Fatalf("got %s, %v, want the verdict violated", report.Verdict, err)
	}
	says(t, report.Findings[1].Detail, harness.ErrHostOff.Error())
	says(t, read(t, r.latest(t), "transcript.txt"), "$ mv /root/etcd.yaml", "did not finish: ", harness.ErrHostOff.Error())
	says(t, read(t, r.latest(t), "timeline.jsonl"), "the data directory could not be saved: ")
	if found, _ := filepath.Glob(filepath.Join(r.latest(t), "hosts", "*", "data.tar*")); len(found) > 0 {
		t.Errorf("got %v, want no saved data", found)
	}
}

// dataOf reads the saved data directory of a host: etcd's database is in it, and
// it takes no more disk than needed.
func dataOf(t *testing.T, dir, host string) {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, "hosts", host, "data.tar"))
	if err != nil {
		t.Error(err)
		return
	}
	defer f.Close()
	found := map[string]int64{}
	for in := tar.NewReader(f); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Errorf("%s's data: %v", host, err)
			return
		}
		if found[h.Name], err = io.Copy(io.Discard, in); err != nil || found[h.Name] != h.Size {
			t.Errorf("%s: %d of %d bytes, %v", h.Name, found[h.Name], h.Size, err)
		}
	}
	if found["member/snap/db"] == 0 {
		t.Errorf("%s's data holds no database: %v", host, found)
	}
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	if used := info.Sys().(*syscall.Stat_t).Blocks * 512; info.Size() > 64<<20 && used > info.Size()/4 {
		t.Errorf("%d bytes on disk for a tar of %d, most of it zeros", used, info.Size())
	}
}

// A run directory is nobody else's to read.
func TestTheRunDirectoryIsPrivate(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := crash()
	s.Backups.Every = 200 * time.Millisecond
	r.held(t, s, drill.Options{PreloadKeys: 1, KeepData: true})
	err := filepath.WalkDir(r.out, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		switch mode := info.Mode(); {
		case mode&fs.ModeSymlink != 0:
		case e.IsDir() && mode.Perm() != 0o700, !e.IsDir() && mode.Perm() != 0o600:
			t.Errorf("%s has mode %v, want 0700 for a directory and 0600 for a file", path, mode)
		}
		if strings.HasSuffix(path, ".part") || strings.Contains(path, "born.db") || strings.Contains(path, "data.tar") {
			t.Errorf("%s is left", path)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
