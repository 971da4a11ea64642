package rehearse

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestLastLineOfVerifyHasNoDataUnlessTheUserAsks(t *testing.T) {
	program := filepath.Join(t.TempDir(), "verify.sh")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho \"the tenant is absent: $value\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		show          bool
		printed, want string
	}{
		{false, "hunter2\nthe tenant is absent\n", `^the tenant is absent$`},
		{false, "the tenant is absent: hunter2\n", `^the tenant is absent: \[withheld-\w+\] \(.*--show-output.*\)$`},
		{true, "the tenant is absent: hunter2\n", `^the tenant is absent: hunter2$`},
	} {
		r := &rehearsal{o: Options{Verify: program, ShowOutput: c.show}}
		if got := r.quoteLastLine(c.printed); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("got %q for %q with ShowOutput %t, want a match of %s", got, c.printed, c.show, c.want)
		}
	}
}

// A script's own words are shown, so its passwords must not count among them.
func TestLastLineOfVerifyHasNoPasswordOfTheScript(t *testing.T) {
	const secret = "hunter22"
	for script, printed := range map[string]string{
		"etcdctl --user root:" + secret + " get /tenant":            "+ etcdctl --user root:" + secret + " get /tenant",
		"./check tenant " + secret:                                  "+ ./check tenant " + secret,
		"PGPASSWORD=" + secret + " psql -c 'table tenant'":          "+ PGPASSWORD=" + secret + " psql -c 'table tenant'",
		"psql postgres://app:" + secret + "@db/tenant":              "failed: postgres://app:" + secret + "@db/tenant",
		"pw=" + secret + "\netcdctl --password \"$pw\" get /tenant": "no tenant for " + secret,
	} {
		program := filepath.Join(t.TempDir(), "verify.sh")
		if err := os.WriteFile(program, []byte("#!/bin/sh -ex\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		r := &rehearsal{o: Options{Verify: program}}
		if got := r.quoteLastLine(printed); strings.Contains(got, secret) || !strings.Contains(got, "tenant") {
			t.Errorf("got %q for the script %q, want its words without its password", got, script)
		}
	}
}

// The next run removes a private directory after a kill.
func TestFilesOfVerifyAreInThePrivateDirectory(t *testing.T) {
	program := filepath.Join(t.TempDir(), "verify.sh")
	if err := os.WriteFile(program, []byte("#!/bin/sh\ntest -d \"$TMPDIR\"/firedrill-*/one-data/private\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)

	r := &rehearsal{o: Options{Verify: program}}
	r.report = reports.Rehearsal{ID: "one", Snapshot: &reports.RehearsedFile{}}
	if err := r.verify(t.Context()); err != nil || r.seen.verified.Verdict != harness.Held {
		t.Errorf("got %+v and the error %v, want a program that finds the private directory", r.seen.verified, err)
	}
	if left, _ := filepath.Glob(tmp + "/*/*"); len(left) > 0 {
		t.Errorf("got %v afterwards, want no files", left)
	}
}
