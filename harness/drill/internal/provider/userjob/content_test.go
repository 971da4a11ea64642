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

	"filippo.io/age"
)

// The starter job writes several files that are no plain snapshots, and a drill runs it several times.
func TestAFileIsExaminedWithoutAWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		found, err := new(catalog).examine(t.Context(), strings.NewReader("the backup has ended\n"))
		if err != nil || found.problem == "" {
			t.Errorf("got %+v and the error %v, want a file that is no snapshot", found, err)
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("got a wait of %s, want none", waited)
		}
	})
}

func TestAFileOfTheStarterJobIsDecryptedWhileItIsRead(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	var encrypted bytes.Buffer
	w, err := age.Encrypt(&encrypted, key.Recipient())
	if err != nil {
		t.Fatal(err)
	}
	_, err = w.Write(bytes.Repeat([]byte("no snapshot\n"), 20_000))
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}

	whole := encrypted.String()
	for name, c := range map[string]struct {
		file, packed string
		isDamaged    bool
	}{
		"whole":                 {file: whole, packed: "age"},
		"without its last byte": {file: whole[:len(whole)-1], isDamaged: true},
		"a part of its header":  {file: whole[:40], isDamaged: true},
		"with further bytes":    {file: whole + "more", isDamaged: true},
		"not encrypted":         {file: "a history\n"},
		"empty":                 {},
	} {
		found, err := (&catalog{key: key}).examineWithKey(t.Context(), strings.NewReader(c.file))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		isDamaged := strings.HasPrefix(found.problem, "it cannot be decrypted")
		if found.problem == "" || isDamaged != c.isDamaged || found.packed != c.packed || found.size != int64(len(c.file)) {
			t.Errorf("%s: got %+v, want no snapshot, %d bytes, the packing %q and damage: %t", name, found, len(c.file), c.packed, c.isDamaged)
		}
	}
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
