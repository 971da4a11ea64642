package outfile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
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
	if err := errors.Join(f.Check(), f.WriteString("held"), w.Close()); err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(r); err != nil || string(text) != "held" {
		t.Errorf("the pipe has %q: %v", text, err)
	}
}
