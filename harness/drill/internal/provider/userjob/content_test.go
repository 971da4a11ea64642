package userjob

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

// The starter job writes several files that are no plain snapshots, and a drill runs it several times.
func TestAFinishedCopyIsExaminedWithoutAWait(t *testing.T) {
	local, err := os.CreateTemp(t.TempDir(), "file")
	if err != nil {
		t.Fatal(err)
	}
	defer local.Close()
	if _, err := local.WriteString("the backup has ended\n"); err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		found, err := new(catalog).examine(t.Context(), local)
		if err != nil || found.problem == "" {
			t.Errorf("got %+v and the error %v, want a file that is no snapshot", found, err)
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("got a wait of %s, want none", waited)
		}
	})
}

func TestThePackingNamesTheCipher(t *testing.T) {
	fileWith := func(content []byte) *os.File {
		name := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		return f
	}
	noise := strings.Repeat("\xff\x01", minSnapshot)
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	if err := errors.Join(w.AddFS(fstest.MapFS{"etcd.db.enc": {Data: []byte("Salted__" + noise)}}), w.Close()); err != nil {
		t.Fatal(err)
	}

	for want, file := range map[string]string{
		"age": "age-encryption.org/v1\n" + noise, "gpg": "-----BEGIN PGP MESSAGE-----\n" + noise, "unknown": noise, "tar, openssl": archive.String(),
	} {
		c := new(catalog)
		outer, err := c.examine(t.Context(), fileWith([]byte(file)))
		if err != nil {
			t.Fatal(err)
		}
		if found, err := c.examineDecrypted(t.Context(), fileWith([]byte("no further layer\n")), outer); err != nil || found.packed != want {
			t.Errorf("got %+v and the error %v, want the packing %q", found, err, want)
		}
	}
}
