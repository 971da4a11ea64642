package outfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// /dev/stdout is such a link if the output is piped.
func TestLinkToAPipeIsWrittenTo(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	f := File{Path: filepath.Join(t.TempDir(), "stdout")}
	if err := os.Symlink(fmt.Sprint("/dev/fd/", w.Fd()), f.Path); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Check(), f.Write(writerOf("held")), w.Close()); err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(r); err != nil || string(text) != "held" {
		t.Errorf("the pipe has %q: %v", text, err)
	}
}

func TestNewFileRespectsTheUmaskAndAnExistingOneKeepsItsMode(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	for umask, want := range map[int]fs.FileMode{0o077: 0o600, 0o027: 0o640, 0o022: 0o644, 0: 0o644} {
		f := File{Path: filepath.Join(t.TempDir(), "report.json")}
		for _, now := range []int{umask, 0o077, 0} {
			syscall.Umask(now)
			if err := errors.Join(f.Check(), f.Clear(), f.Write(writerOf(metrics))); err != nil {
				t.Fatal(err)
			}
			info, err := os.Stat(f.Path)
			if err != nil {
				t.Fatal(err)
			}
			if info.Mode() != want {
				t.Errorf("created with umask %03o and written with %03o: got mode %v, want %v", umask, now, info.Mode(), want)
			}
		}
		if entries, err := os.ReadDir(filepath.Dir(f.Path)); err != nil || len(entries) != 1 {
			t.Errorf("got the files %v and the error %v, want only the report", entries, err)
		}
	}
}

const metrics = "# HELP firedrill_status_ready\n"

func TestLinksAreFollowed(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.Mkdir("dir", 0o700), os.Symlink("../report", "dir/link"), os.Symlink("loop", "loop")); err != nil {
		t.Fatal(err)
	}
	link := File{Path: "dir/link"}
	if err := errors.Join(link.Check(), link.Write(writerOf(metrics)), link.Check(), link.Write(writerOf("notes"))); err != nil {
		t.Fatal(err)
	}
	if link.Check() == nil || link.Clear() == nil || link.Write(writerOf(metrics)) == nil || (File{Path: "loop"}).Check() == nil {
		t.Error("got no error for a link to the user's file, or for a loop")
	}
	if text, err := os.ReadFile("report"); err != nil || string(text) != "notes" {
		t.Errorf("got %q and the error %v, want the notes", text, err)
	}
}

// An archive made with cp -l shares its files with the outputs.
func TestClearLeavesOtherHardLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	f := File{Path: "report"}
	if err := errors.Join(f.Write(writerOf(metrics)), os.Link("report", "archived"), f.Clear()); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"report": "", "archived": metrics} {
		if text, err := os.ReadFile(name); err != nil || string(text) != want {
			t.Errorf("%s: got %q and the error %v, want %q", name, text, err, want)
		}
	}
}
