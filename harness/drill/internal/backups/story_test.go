package backups

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// story is a site with two backups, told in the files of testdata: something happens to them, and a recovery
// asks for them.
//
//	site store=own           own: files of the drill; user: the user's directory; bucket: the drill's own S3 server
//	----
//	spoil backup-002.db truncated
//	----
//	bring                    puts the newest backup that verifies on a host
//	----
//	...                      what was chosen, and why not another
type story struct {
	*Backups
	recorder *record.Recorder
	desk     string
	user     string // the user's own directory
}

func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &story{}
		defer func() { s.end(t) }()
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string { return s.tell(t, d) })
	})
}

func (s *story) end(t *testing.T) {
	if s.Backups == nil {
		return
	}
	if err := errors.Join(append(s.recorder.Close(), s.Close(context.Background(), false))...); err != nil {
		t.Error(err)
	}
}

func (s *story) tell(t *testing.T, d *datadriven.TestData) string {
	ctx := t.Context()
	switch d.Cmd {
	case "site":
		s.end(t)
		var kept string
		d.ScanArgs(t, "store", &kept)
		s.begin(t, kept)
	case "spoil":
		if err := spoil(s.file(t, d.CmdArgs[0].Key), d.CmdArgs[1].Key); err != nil {
			t.Fatal(d.Pos, err)
		}
	case "bring":
		back := 0
		d.MaybeScanArgs(t, "back", &back)
		chose, err := s.Bring(ctx, "m1", back, func(string) error { return nil })
		return s.plain(chose, err)
	case "recovery": // begins, with copies of the backups on the desk if they are files of ours
		if s.Store.Dir != "" {
			s.desk = t.TempDir()
			if err := os.CopyFS(s.desk, os.DirFS(s.Store.Dir)); err != nil {
				t.Fatal(err)
			}
			s.Copied(s.desk)
		}
		s.recorder.SetStorageBefore(record.Storage{Backups: s.Evidence(ctx)})
		s.recorder.Mark(harness.ProcedureBegan)
	case "list":
		s.Look(ctx)
		kept, err := s.Inventory()
		lines := ""
		for _, b := range kept {
			lines += fmt.Sprintf("%s %s\n", b.Backup.Name, b.Changed+b.Unseen)
		}
		return s.plain(lines, err)
	case "ask":
		if harm := s.Harmed(ctx, d.CmdArgs[0].Key); harm != "" {
			return s.plain("it "+harm, nil)
		}
		return "unchanged since the recovery began\n"
	case "judge":
		ev := s.recorder.Evidence()
		ev.Backups, ev.KeptAfter = s.List(), append(ev.KeptAfter, s.Evidence(ctx)...)
		got := check.BackupsKept{}.Judge(&ev)
		return s.plain(fmt.Sprintf("%s: %s", got.Verdict, got.Detail), nil)
	default:
		t.Fatalf("%s: there is no command %s", d.Pos, d.Cmd)
	}
	return ""
}

// plain leaves out what differs from run to run.
func (s *story) plain(text string, err error) string {
	if err != nil {
		text += "error: " + err.Error()
	}
	for dir, name := range map[string]string{s.desk: "DESK", s.user: "STORE", s.recorder.Dir: "RUN", s.recorder.ID: "ID"} {
		if dir != "" {
			text = strings.ReplaceAll(text, dir, name)
		}
	}
	if s.Store.own != nil {
		text = strings.ReplaceAll(text, s.Store.own.endpoint, "SERVER")
	}
	text = hashes.ReplaceAllString(text, "$1…")
	return strings.TrimSpace(times.ReplaceAllString(text, "at … s")) + "\n"
}

func (s *story) begin(t *testing.T, kept string) {
	t.Helper()
	*s = story{recorder: &record.Recorder{Broke: func(_ string, err error) { t.Error(err) }}}
	if err := s.recorder.Open(t.TempDir(), "test", time.Now(), nil); err != nil {
		t.Fatal(err)
	}
	s.recorder.Begin(harness.Evidence{})
	job := harness.BackupJob{Every: time.Second}
	switch kept {
	case "user":
		s.user = t.TempDir()
	case "bucket":
		job.Bucket = "backups"
	}
	s.Backups = New(s.recorder, nil, job)
	if err := s.Open(t.Context(), s.user, ""); err != nil {
		t.Fatal(err)
	}
	for n := range 2 {
		one := harness.Backup{Name: fmt.Sprintf("backup-%03d.db", n+1), Begun: -time.Second, Verified: true, Revision: int64(100 * (n + 1))}
		path := filepath.Join(t.TempDir(), one.Name)
		if _, err := dataset.Write(t.Context(), path, dataset.Spec{Keys: 10, ValueSize: 64, Seed: int64(n)}); err != nil {
			t.Fatal(err)
		}
		var err error
		if one.SHA256, err = s.Store.put(t.Context(), one.Name, path); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		one.Bytes = info.Size()
		s.noteModTime(t.Context(), one.Name)
		s.Add(one)
	}
}

// file is where a backup lies as a file: on the desk, if there are copies.
func (s *story) file(t *testing.T, name string) string {
	t.Helper()
	switch {
	case s.desk != "":
		return filepath.Join(s.desk, name)
	case s.user != "":
		return filepath.Join(s.user, store.DrillPrefix+s.recorder.ID, name)
	case s.Store.own != nil:
		path, err := s.Store.own.server.File(s.Store.own.bucket, name)
		if err != nil {
			t.Fatal(err)
		}
		return path
	}
	return filepath.Join(s.Store.Dir, name)
}

// spoil does something to a backup.
func spoil(path, how string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	later := info.ModTime().Add(time.Second) // however coarse the file system's clock is
	switch how {
	case "truncated":
		content = content[:len(content)/2]
	case "empty":
		content = nil
	case "bit-flipped":
		content[len(content)/2] ^= 1
	case "touched":
	case "removed":
		_ = os.Remove(path + ".sha256") // a desk has none
		return os.Remove(path)
	case "without-checksum":
		return os.Remove(path + ".sha256")
	case "replaced": // by a snapshot of another cluster, with a checksum of its own
		if _, err := dataset.Write(context.Background(), path+"-other", dataset.Spec{Keys: 10, ValueSize: 64, Seed: 7}); err != nil {
			return err
		}
		if content, err = os.ReadFile(path + "-other"); err != nil {
			return err
		}
		sum := sha256.Sum256(content)
		err = errors.Join(os.Remove(path+"-other"), os.WriteFile(path+".sha256", []byte(hex.EncodeToString(sum[:])+"  "+filepath.Base(path)+"\n"), 0o600))
	default:
		return fmt.Errorf("there is no way %q to spoil a backup", how)
	}
	return errors.Join(err, os.WriteFile(path, content, 0o600), os.Chtimes(path, later, later))
}

var (
	hashes = regexp.MustCompile(`([0-9a-f]{4})[0-9a-f]{60}`)
	times  = regexp.MustCompile(`at [0-9.]+ s`)
)
