package snapshot

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAnUnfinishedUploadInAFolderIsReported(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "backups*") // a name that exists is no pattern
	lay(t, dir, []file{{"1.db", nil}, {"2.db.part", nil}})
	s, err := Locate(t.Context(), dir, Query{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if want := []string{"2.db.part"}; !slices.Equal(s.Unidentified, want) {
		t.Errorf("got %q, want %q", s.Unidentified, want)
	}
}

func TestOnlyALinkThatMayHideABackupIsAnError(t *testing.T) {
	for name, c := range map[string]struct {
		link, target string
		want         bool
	}{
		"a link to nothing":    {"2.db", "gone", false},
		"a loop":               {"2.db", "2.db", true},
		"a hidden loop":        {".lock", ".lock", false},
		"a loop in lost+found": {"lost+found/2.part", "2.part", false},
	} {
		dir := t.TempDir()
		lay(t, dir, []file{{"1.db", nil}, {"lost+found/a", nil}})
		if err := os.Symlink(c.target, filepath.Join(dir, c.link)); err != nil {
			t.Fatal(err)
		}
		s, err := Locate(t.Context(), dir, Query{})
		if err == nil {
			s.Close()
		}
		if got := err != nil; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAFileHasChangedIfItsTimeOrItsSizeHas(t *testing.T) {
	for name, c := range map[string]struct {
		size  int64
		later time.Duration
		want  bool
	}{
		"neither":  {0, 0, false},
		"its size": {1, 0, true},
		"its time": {0, time.Minute, true},
	} {
		dir := t.TempDir()
		lay(t, dir, []file{{"1.db", nil}})
		path := filepath.Join(dir, "1.db")
		s, err := openFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(os.Truncate(path, c.size), os.Chtimes(path, s.Taken, s.Taken.Add(c.later))); err != nil {
			t.Fatal(err)
		}
		if got := errors.Is(s.complete(t.Context()), ErrChanged); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
		s.Close()
	}
}

func TestOnlyAFileThatMayStillGrowIsWaitedFor(t *testing.T) {
	for age, want := range map[time.Duration]time.Duration{
		time.Hour:   0,
		time.Second: settleTime - time.Second,
		-time.Hour:  settleTime,
	} {
		dir := t.TempDir()
		lay(t, dir, []file{{"1.db", nil}})
		path := filepath.Join(dir, "1.db")
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			if err := os.Chtimes(path, began, began.Add(-age)); err != nil {
				t.Fatal(err)
			}
			s, err := openFile(path)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()

			if err := s.complete(t.Context()); err != nil || time.Since(began) != want {
				t.Errorf("at the age of %s: got a wait of %s and the error %v, want a wait of %s", age, time.Since(began), err, want)
			}
		})
	}
}
