package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/required"
)

// needRclone gives the test an rclone without remotes, and a directory with these files. The first is the oldest.
func needRclone(t *testing.T, content []byte, names ...string) (dir string) {
	t.Helper()
	if _, err := exec.LookPath("rclone"); err != nil && required.Is(required.Rclone) {
		t.Fatal(err)
	} else if err != nil {
		t.Skipf("%v: install that program", err)
	}
	t.Setenv("RCLONE_CONFIG", os.DevNull)
	dir = t.TempDir()
	for i, name := range names {
		path, modified := filepath.Join(dir, name), time.Now().Add(time.Duration(i-len(names))*time.Hour)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600), os.Chtimes(path, modified, modified)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestRcloneFindsFilesFoldersAndPrefixes(t *testing.T) {
	dir := needRclone(t, good(t, 3), "a/[x] {y},z+1/one.db", "a/[x] {y},z+2.db", "b/-ü *?.db", "b/new\nline.db", "c/c", "d/x.db", "d/lost+found/y.db", "e-old.db", "e-new/z.db")
	t.Setenv("RCLONE_CONFIG_BACKUPS_TYPE", "alias")
	t.Setenv("RCLONE_CONFIG_BACKUPS_REMOTE", dir)
	t.Setenv("RCLONE_PROGRESS", "true") // which would mix with the content
	for path, want := range map[string]string{
		"a/[x] {y},z+1*": "[x] {y},z+1/one.db", "a/[x] {y},z+2.db": "", "b/-ü *?.db": "", "b/-*": "-ü *?.db", "b/n*": "new␊line.db",
		"c": "c", "d/": "x.db", "e-*": "e-new/z.db",
	} {
		if got, err := fetchFrom(t, "rclone:backups:"+path, Query{}); err != nil || got != want {
			t.Errorf("%q: took %q, want %q: %v", path, got, want, err)
		}
	}
	if _, err := fetchFrom(t, "rclone:backups:none-*", Query{}); !IsNone(err) {
		t.Errorf("want no backup, got %v", err)
	}
}

func TestRcloneDecryptsByAConnectionString(t *testing.T) {
	plain, kept := needRclone(t, good(t, 3), "snapshot.db"), t.TempDir()
	password, err := exec.Command("rclone", "obscure", "hunter2").Output()
	if err != nil {
		t.Fatal(err)
	}
	remote := fmt.Sprintf(":crypt,remote=':local:%s',password=%s:etcd", kept, strings.TrimSpace(string(password)))
	if out, err := exec.Command("rclone", "copy", plain, remote).CombinedOutput(); err != nil {
		t.Fatalf("rclone copy: %v: %s", err, out)
	}
	if got, err := fetchFrom(t, "rclone:"+remote, Query{}); err != nil || got != "snapshot.db" {
		t.Errorf("got %q, %v, want snapshot.db", got, err)
	}
}

func TestRcloneErrorsNameTheCause(t *testing.T) {
	dir := needRclone(t, []byte("RCLONE_ENCRYPT_V0:\n"+strings.Repeat("A", 80)+"\n"), "encrypted.conf")
	t.Setenv("RCLONE_VERBOSE", "2") // which logs the command line
	for location, want := range map[string]string{
		"typo,pass=hunter2:etcd":                     "config file",
		`:typo,pass='a "hunter2" b':etcd`:            `backend called "typo"`,
		":alias,remote=':typo,pass=hunter2:':etcd":   `backend called "typo"`,
		":local,unused=hunter2:" + dir + "/typo":     "directory not found",
		":local:" + dir + "/typo/*":                  "directory not found",
		":local,pass='hunter2:etcd":                  "not rclone:REMOTE:PATH",
		":local,url=file://user:hunter2@host:folder": "not rclone:REMOTE:PATH",
	} {
		_, err := fetchFrom(t, "rclone:"+location, Query{})
		wantNoVerdict(t, err, want)
	}
	t.Setenv("RCLONE_CONFIG", filepath.Join(dir, "encrypted.conf"))
	_, err := fetchFrom(t, "rclone:backups:", Query{})
	wantNoVerdict(t, err, "RCLONE_CONFIG_PASS")
}

func TestRedactedDropsTheParametersOfARemote(t *testing.T) {
	for location, want := range map[string]string{
		"/backups/a,b=c:d":                                     "/backups/a,b=c:d",
		"rclone:my azure:etcd/03:04.db":                        "rclone:my azure:etcd/03:04.db",
		"rclone::sftp,host=a,pass=hunter2,flag,empty=:/etcd-*": "rclone::sftp:/etcd-*",
		`rclone:az,sas_url='https://a?it''s',key="b:'c,":`:     "rclone:az:",
		"rclone::sftp,pass=hunter2":                            "rclone:…",
	} {
		if got := Redacted(location); got != want {
			t.Errorf("%s is shown as %s, want %s", location, got, want)
		}
	}
}

// fakeRclone puts a script in the place of rclone. It lists a.db, and $SNAPSHOT is the path of its content.
func fakeRclone(t *testing.T, tier, cat string) {
	t.Helper()
	dir, content := t.TempDir(), good(t, 3)
	item := fmt.Sprintf(`{"Path":"a.db","Size":%d,"ModTime":"2026-01-02T03:04:05Z","Tier":%q}`, len(content), tier)
	script := fmt.Sprintf("#!/bin/sh\nITEM='%s' SNAPSHOT=%q\ncase \"$*\" in\n*:many/) yes \"$ITEM,\";;\nlsjson*) echo \"$ITEM\";;\n*) %s;;\nesac\n", item, dir+"/a.db", cat)
	if err := errors.Join(os.WriteFile(dir+"/a.db", content, 0o600), os.WriteFile(dir+"/rclone", []byte(script), 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func TestFailureOfRcloneIsNotADamagedBackup(t *testing.T) {
	for cat, want := range map[string]string{
		`head -c 9000 $SNAPSHOT; echo 'Failed to cat: key="a", url="https://a?sig=hunter2": reset' >&2; exit 5`: "reset",
		`head -c 9000 $SNAPSHOT; kill -9 $$`: "killed",
		`head -c 9000 $SNAPSHOT`:             "returned 9000 of",
		`true`:                               "returned 0 of",
		`cat $SNAPSHOT; exit 1`:              "exit status 1",
	} {
		fakeRclone(t, "Hot", cat)
		for _, location := range []string{"rclone:r:a.db", "rclone:r:"} {
			_, err := fetchFrom(t, location, Query{})
			wantNoVerdict(t, err, want)
		}
	}
	_, err := fetchFrom(t, "rclone:r:many/", Query{})
	wantNoVerdict(t, err, "more than 100000 files")
	t.Setenv("PATH", t.TempDir())
	_, err = fetchFrom(t, "rclone:r:", Query{})
	wantNoVerdict(t, err, "not found", "rclone is installed")
}

func TestRcloneNamesAnArchivedTier(t *testing.T) {
	fakeRclone(t, "Archive", "exit 1")
	if _, err := fetchFrom(t, "rclone:r:", Query{}); err == nil || IsUnfit(err) || !strings.Contains(err.Error(), "Archive") {
		t.Error(err)
	}
}

func TestRcloneEndsOnCloseAndWithItsContext(t *testing.T) {
	fakeRclone(t, "", `printf '%09d' $$; sleep 1000; true`) // the child keeps the pipe open
	for _, cancelled := range []bool{false, true} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		r, err := candidateOf("a.db", "", remote{name: "r"}.source("a.db", remoteFile{Size: -1})).open(ctx)
		if err != nil {
			t.Fatal(err)
		}
		digits, _ := io.ReadAll(io.LimitReader(r, 9))
		pid, err := strconv.Atoi(string(digits))
		if err != nil {
			t.Fatal(err)
		}
		if cancelled {
			cancel()
			if _, err := io.ReadAll(r); !errors.Is(err, context.Canceled) {
				t.Errorf("got %v at the end of the stream, want context.Canceled", err)
			}
		}
		if err := r.Close(); err != nil || syscall.Kill(pid, 0) == nil {
			t.Errorf("got %v from Close, want no error and rclone to have exited", err)
		}
	}
}

func TestRcloneFetchesAFileOfUnknownSize(t *testing.T) {
	fakeRclone(t, "", "cat $SNAPSHOT")
	if _, err := (remote{name: "r"}).source("a.db", remoteFile{Size: -1}).send(t.Context(), io.Discard); err != nil {
		t.Errorf("got %v, want no error", err)
	}
}
