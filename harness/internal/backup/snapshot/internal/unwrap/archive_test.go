package unwrap

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestAnArchiveIsDamagedOnlyIfItsContentIs(t *testing.T) {
	for name, c := range map[string]struct {
		header  zip.FileHeader
		content string
		want    string
	}{
		"a text":                 {zip.FileHeader{Name: "notes"}, "hello\n", "contains no etcd snapshot"},
		"a password":             {zip.FileHeader{Name: "etcd.db", Flags: 1}, "hello\n", "is password-protected"},
		"an unknown compression": {zip.FileHeader{Name: "etcd.db", Method: 99}, "hello\n", "unknown compression"},
		"an encrypted file":      {zip.FileHeader{Name: "data"}, "Salted__12345678", `the only possible snapshot in the archive is "data"`},
	} {
		var content bytes.Buffer
		archive := zip.NewWriter(&content)
		c.header.CompressedSize64 = uint64(len(c.content))
		c.header.UncompressedSize64 = uint64(len(c.content))
		w, err := archive.CreateRaw(&c.header)
		if err != nil {
			t.Fatal(err)
		}
		_, err = io.WriteString(w, c.content)
		if err := errors.Join(err, archive.Close()); err != nil {
			t.Fatal(err)
		}

		if got := Extract(t.Context(), &content, Options{}, Snapshot, nil).Problem; !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: got %v, want %q", name, got, c.want)
		}
	}
}
