package userdir

import (
	"archive/tar"
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// tree makes a directory with these files. A content that begins with "-> " makes a link.
func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		name = filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(name), 0o755))
		if target, isLink := strings.CutPrefix(content, "-> "); isLink {
			must(t, os.Symlink(target, name))
		} else {
			must(t, os.WriteFile(name, []byte(content), 0o600))
		}
	}
	return dir
}

func newKey(t *testing.T) (der []byte, text string) {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	must(t, err)
	der, err = x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	return der, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

// packed returns the contents in a copy's tar stream, by their names.
func packed(t *testing.T, c Copy) map[string]string {
	t.Helper()
	var stream bytes.Buffer
	must(t, c.WriteTar(&stream))
	files := map[string]string{}
	for archive := tar.NewReader(&stream); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		must(t, err)
		content, err := io.ReadAll(archive)
		must(t, err)
		files[header.Name] = string(content) + header.Linkname
	}
}

func TestCopyLeavesOutKeysAndLinksThatLeadOut(t *testing.T) {
	_, key := newKey(t)
	dir := tree(t, map[string]string{
		"outside": "secret", "ops-other/a": "secret",
		"ops/run book.sh": "a", "ops/lib/b": "b", "ops/same": "-> lib/b", "ops/alias": "-> lib", "ops/lib/up": "-> ..",
		"ops/out": "-> ../outside", "ops/beside": "-> ../ops-other", "ops/broken": "-> nothing", "ops/notes.txt": key, "ops/client.p12": "x",
		"ops/.ssh/config": "x", "ops/config": "-> .ssh/config", "ops/.git/HEAD": "x", "ops/results/ledger": "x",
		"ops/keys": "-> .ssh", "ops/a.tfstate": "x", "ops/a.tfstate.backup": "x",
	}) + "/ops"
	must(t, os.Symlink(dir+"/lib", dir+"/lib/absolute"))
	must(t, syscall.Mkfifo(dir+"/pipe", 0o600))
	c, err := new(Lister).Around(dir+"/run book.sh", dir+"/results")
	must(t, err)
	if diff := cmp.Diff(map[string]string{"run book.sh": "a", "lib": "", "lib/b": "b", "same": "b", "alias": "lib", "lib/up": "..", "lib/absolute": "."}, packed(t, c)); diff != "" || c.Bytes != 3 {
		t.Errorf("%d bytes (-want +got):\n%s", c.Bytes, diff)
	}
	const out, toDir, secret, hasKey = "a symlink that points outside the directory", "a symlink to a directory", "it usually contains credentials", "it contains a private key"
	if diff := cmp.Diff([]Omitted{
		{".git", "version control history"}, {".ssh", secret}, {"a.tfstate", secret}, {"a.tfstate.backup", secret}, {"beside", out}, {"broken", "a broken or unreadable symlink"},
		{"client.p12", hasKey}, {"config", secret}, {"keys", secret}, {"notes.txt", hasKey}, {"out", out}, {"pipe", "not a regular file"}, {"results", "it is excluded, or contains drill evidence"},
	}, c.Omitted); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	if listed, err := List(dir); err != nil || !slices.Contains(listed.Omitted, Omitted{"alias", toDir}) {
		t.Errorf("List omits %v, %v", listed.Omitted, err)
	}
	if _, err := new(Lister).Around(dir + "/notes.txt"); err == nil || !strings.Contains(err.Error(), hasKey) {
		t.Errorf("a runbook with a key: %v", err)
	}
	must(t, os.WriteFile(dir+"/lib/b", []byte(key), 0o600))
	if err := c.WriteTar(io.Discard); err == nil {
		t.Error("a key that was written after the listing is packed")
	}
}

func TestOnlyTheRunbookIsCopiedFromHomeOrAbove(t *testing.T) {
	dir := tree(t, map[string]string{"a.sh": "a", "me/a.sh": "a", "me/diary": "x", "me/Downloads/a.sh": "a", "me/Downloads/b": "x", "me/ops/a.sh": "a", "me/ops/b": "b", "link": "-> me"})
	t.Setenv("HOME", dir+"/link")
	for _, wide := range []string{"", "/me", "/link", "/me/Downloads"} {
		c, err := new(Lister).Around(dir + wide + "/a.sh")
		must(t, err)
		if got := packed(t, c); len(got) != 1 || got["a.sh"] != "a" || !strings.Contains(c.Note, "only a.sh") {
			t.Errorf("%q gives %q, with the note %q", wide, got, c.Note)
		}
		if _, err := List(dir + wide); !errors.Is(err, ErrTooWide) {
			t.Errorf("listing %q: %v", wide, err)
		}
	}
	if c, err := new(Lister).Around(dir + "/me/ops/a.sh"); err != nil || len(c.Files) != 2 {
		t.Errorf("a directory in HOME gives %+v, %v", c, err)
	}
}

func TestLargeDirectoriesAreRefused(t *testing.T) {
	large := tree(t, map[string]string{"big": "", "empty": ""})
	must(t, os.Truncate(large+"/big", 1<<36)) // sparse, and too large to read
	many := t.TempDir()
	for i := range MaxFiles + 1 {
		must(t, os.Link(large+"/empty", many+"/"+strconv.Itoa(i)))
	}
	for _, dir := range []string{large, many} {
		if _, err := List(dir); err == nil || !strings.Contains(err.Error(), "exceeds 256 MiB or 10,000 files") {
			t.Error(err)
		}
	}
}

func TestEvidenceIsLeftOutWhateverItsName(t *testing.T) {
	dir := tree(t, map[string]string{
		"run.sh": "a", "notes/transcript.txt": "b",
		"old/drill/timeline.jsonl": "", "old/drill/transcript.txt": "", "old/drill/db": "", "old/latest": "-> drill",
		"old/sweep/sweep.json": "", "old/sweep/runs.jsonl": "",
	})
	must(t, os.Truncate(dir+"/old/drill/db", MaxBytes+1))
	c, err := new(Lister).Around(dir + "/run.sh")
	must(t, err)
	if diff := cmp.Diff(map[string]string{"run.sh": "a", "notes": "", "notes/transcript.txt": "b", "old": ""}, packed(t, c)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestPrivateKeysAreFoundByContent(t *testing.T) {
	der, key := newKey(t)
	data := base64.StdEncoding.EncodeToString(der)
	inJSON, err := json.Marshal(key)
	must(t, err)
	keys := []string{
		key, string(der), string(inJSON), "key: |\r\n  " + strings.ReplaceAll(key, "\n", "\r\n  "),
		"\xff\xfe" + strings.Join(strings.Split(key, ""), "\x00"),
		string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED"}, Bytes: der})),
		"Private-Lines: 1\n" + data, "AGE-SECRET-KEY-1" + strings.Repeat("Q", 58), "    client-key-data: " + data,
	}
	for _, kind := range []string{"", "EC ", "RSA ", "OPENSSH ", "ENCRYPTED "} {
		text := strings.ReplaceAll(key, "PRIVATE", kind+"PRIVATE")
		keys = append(keys, text, "tls.key: "+base64.StdEncoding.EncodeToString([]byte(text)))
	}
	for _, text := range keys {
		if !HasPrivateKey([]byte(text)) {
			t.Errorf("no key is found in %q", text)
		}
	}
	for _, text := range []string{"", strings.ReplaceAll(key, "PRIVATE KEY", "CERTIFICATE"), "grep -- '-----BEGIN PRIVATE KEY-----' server.key", "client-key-data: REDACTED"} {
		if HasPrivateKey([]byte(text)) {
			t.Errorf("a key is found in %q", text)
		}
	}
}

func TestKeyIsFoundAnywhereInALargeFile(t *testing.T) {
	key := "-----BEGIN PRIVATE KEY-----\n" + strings.Repeat("A", 64)
	for _, offset := range []int{0, windowSize - 15, windowSize, 3 * windowSize} {
		file := strings.NewReader(strings.Repeat("\n", offset) + key)
		if err := searchKeys(file, make([]byte, windowSize)); !errors.Is(err, errPrivateKey) {
			t.Errorf("at %d: got %v, want %v", offset, err, errPrivateKey)
		}
	}
}
