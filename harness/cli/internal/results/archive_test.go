package results

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

func TestUnpackWritesOnlyResultsInsideItsDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "unpacked")
	u := &unpacker{dir: dir, left: 3}
	for _, c := range []struct {
		name                 string
		mode                 fs.FileMode
		isWritten, isRefused bool
	}{
		{name: "./run/report.json", isWritten: true},
		{name: "run/hosts/m1/data.tar"},
		{name: "link/report.json", mode: fs.ModeSymlink},
		{name: "../report.json", isRefused: true},
		{name: "beyond-the-limit/report.json", isWritten: true, isRefused: true},
	} {
		err := u.unpackFile(c.name, c.mode, strings.NewReader("{}"))
		if written := exists(filepath.Join(dir, c.name)); written != c.isWritten || (err != nil) != c.isRefused {
			t.Errorf("got written %t and the error %v, want %+v", written, err, c)
		}
	}
}
