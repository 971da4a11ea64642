//go:build linux

package shell

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// someFiles makes a file "f" and a tree "d" in the working directory.
const someFiles = "echo f >f && mkdir -p d/h && echo g >d/g && echo i >d/h/i && chmod 755 d d/h && chmod 644 f || exit\n"

// Each script also runs with this machine's programs, so it must stay in its directory.
func TestCommandsAgreeWithTheOriginals(t *testing.T) {
	needs.Chroot(t)
	for _, program := range []string{"cp", "find", "gzip", "tar"} {
		out, _ := exec.CommandContext(t.Context(), program, "--version").Output()
		if !strings.Contains(string(out), "Free Software Foundation") {
			t.Skipf("this machine's %s is not GNU's", program)
		}
	}
	for _, script := range []string{
		"rm d -r; ls", "rm -v f; rm -fv nothing; rm -rv d/h", "rm -r d/.", `rm -f ""`, "rm f/",
		"cp -v f c; cp -rv d/h e", "cp d e -r; ls e", "mkdir e; cp -r d/. e; ls e", "cp f nothing/", `cp -r "" ../e`,
		"mv -v f d", "mv f f", "mv f nothing/", "mkdir -p e/d; mv d e; ls e/d",
		"mkdir -p -m 700 d; find d -perm 700", `mkdir -p ""`, "mkdir -m700 e; find e -perm 700",
		"ls f d/h d/g", `ls ""`, "set -- $(ls -l f); echo $# $1 $2 $5 $9", "ls -l d | (read a b; echo $a)",
		"cat -- f", "sha256sum - <f", "shasum -a 256 f",
		"xargs echo none </dev/null", "xargs -r echo none </dev/null", "xargs rm </dev/null", "echo a b | xargs -n 1 sh -c 'echo $0; exit 255'",
		"tar cf t d; tar xzf t", "tar czf t d; tar xf - <t", "tar -cfz t d", ": >t; tar xf t", "tar cvf - f 2>/dev/null | tar tf -",
		"gzip -k f; mv f.gz z; cp z y.gz; gzip y.gz; ls", "gzip - <f | gunzip -",
		"sleep 1ms", "sleep 0m0s",
		"mktemp -p . a.XX", "x=$(mktemp a.XXXXXX); echo ${#x}; test -f ./$x", "x=$(mktemp -d d/XXXX.old); echo ${#x}; test -d $x",
		"touch f -c new; ls", "chmod 700 -R d; find d/h -perm 700",
	} {
		t.Run(script, func(t *testing.T) {
			got := runIn(t, t.TempDir(), "mkdir /srv; cd /srv; "+someFiles+script)
			original := exec.CommandContext(t.Context(), "sh", "-c", "mkdir srv; cd srv; export LC_ALL=C; "+someFiles+script)
			original.Dir = t.TempDir()
			want, err := original.Output()
			if original.ProcessState.ExitCode() == exitNotFound {
				t.Skip("this machine lacks the program")
			}
			if got.Stdout != string(want) || (got.ExitCode == 0) != (err == nil) || strings.Contains(got.Stderr, reportedAsUnsupported) {
				t.Errorf("got %q, %q and status %d, want %q and %v", got.Stdout, got.Stderr, got.ExitCode, want, err)
			}
		})
	}
}

func TestWhatACommandCannotImitateIsReported(t *testing.T) {
	needs.Chroot(t)
	for _, command := range []string{
		"base64 -w 0 f", "cat -n f", "chmod -v 600 f", "chmod u+x,g-w f", "chmod 2755 d", "cmp -l f f", "cmp f -", "cp -u f c", "cp f c --backup",
		"find d ! -name g", "find d -name g -name i", "find d -print -name g", "find d -name '[!g]'", "find d -exec rm {} +",
		"gzip -9 f", "gzip -dcf f", "gunzip t.tgz", "kill -0 1", "ls -t", "mkdir -m u=rwx e", "mktemp -u", "mktemp -s a", "mv -T f c",
		"pidof sshd", "rm -i f", "sh -l", "sha256sum -c f", "shasum -a 384 f", "sync f", "tar -cjf t d", "tar cf t f -C d g", "tar tvf f",
		"tar xf f d", "touch -d yesterday f", "touch -r f c", "umask 077", "wget -T 1 f", "xargs -I {} echo", `echo "'a b'" | xargs echo`,
	} {
		t.Run(command, func(t *testing.T) {
			got := runIn(t, t.TempDir(), someFiles+command+" 2>/dev/null")
			if got.ExitCode == 0 || got.Stdout != "" || !strings.HasPrefix(got.Stderr, reportedAsUnsupported) {
				t.Errorf("got %q, %q and status %d, want only a failure and a report", got.Stdout, got.Stderr, got.ExitCode)
			}
		})
	}
}
