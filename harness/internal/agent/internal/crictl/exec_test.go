//go:build linux

package crictl

import (
	"fmt"
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

func TestExecHasOnlyTheImagesProgramsAndThePodsPaths(t *testing.T) {
	const recent, older = "etcd:3.6.8-0", "etcd:3.5.21-0"
	sh := func(script string) []string { return []string{"/bin/sh", "-ec", script} }
	for _, c := range []struct {
		image       string
		args        []string
		input, want string // want matches the output, and then the error
	}{
		{recent, sh("etcdctl version"), "", `^exec: "/bin/sh": executable file not found .* has only etcd, etcdctl and etcdutl$`},
		{recent, []string{"env", "etcdctl"}, "", `^exec: "env": executable file not found`},
		{recent, strings.Fields("etcdctl snapshot save /var/lib/etcd/a"), "", `^snapshot save /data/a\n<nil>`},
		{recent, strings.Fields("etcdctl --key /var/lib/etcd/k --cert=/c put /registry/a b=/c"), "", `^--key /data/k --cert=/root/c put /registry/a b=/c\n<nil>`},
		{older, []string{"bash"}, "", `^exec: "bash": executable file not found`},
		{older, sh("/bin/tar cf a b; echo on"), "", `^sh: exec: "/bin/tar": executable file not found .*\nexit status 127$`},
		{older, sh("cp -r /var/lib/etcd /var/lib/etcd/copy"), "", `copies one file.*\nexit status 1$`},
		{older, sh("cd /var/lib/etcd; cp db /new/db; read a </new/db; echo $a * /var/lib/etcd/d*"), "", `^data db /var/lib/etcd/db\n<nil>`},
		{older, sh("ETCDCTL_KEY=/var/lib/etcd/k etcdctl snapshot save /backup/a 2>/dev/null"), "", `^snapshot save /root/backup/a /data/k\n<nil>`},
		{older, sh("test -r /var/lib/etcd/db; ! test -e /usr/bin/env && ! command -v cat"), "", `^<nil>`},
		{older, sh("cp /etc/group /var/lib/etcd/copy"), "", `exit status 1: the Pod does not mount the host's /etc/group$`},
		{older, []string{"sh"}, "etcdctl version\nexit 3\necho on\n", `^version\nexit status 3$`},
		{older, []string{"sh", "-uc", "echo $UNSET; echo on"}, "", `^UNSET: unbound variable\nexit status 1$`},
		{older, []string{"sh", "-o", "pipefail", "-c", "false | true"}, "", `^exit status 1$`},
		{older, []string{"sh", "-Qc", "echo on"}, "", `^the drill's crictl is an imitation.* -Q$`},
		{"ours/store:1", []string{"cat", "/var/lib/etcd/db"}, "", `^data\n<nil>`},
	} {
		g, dir := NewWithT(t), t.TempDir()
		g.Expect(os.Mkdir(dir+"/data", 0o700)).To(Succeed())
		g.Expect(os.WriteFile(dir+"/data/db", []byte("data\n"), 0o600)).To(Succeed())
		g.Expect(os.WriteFile(dir+"/etcdctl", []byte("#!/bin/sh\necho \"$@\" $ETCDCTL_KEY\n"), 0o700)).To(Succeed())
		pod := staticpod.Pod{
			Container: "etcd", Images: map[string]string{"etcd": c.image}, Dir: "/",
			Mounts: []staticpod.Mount{{Inside: "/var/lib/etcd", OnHost: dir + "/data"}},
		}
		out := gbytes.NewBuffer()
		err := container{pod: pod, root: dir + "/root", etcdDir: dir}.enter(c.args, harness.Streams{In: strings.NewReader(c.input), Out: out, Err: out})
		got := strings.ReplaceAll(fmt.Sprintf("%s%v", out.Contents(), err), dir, "")
		g.Expect(got).To(MatchRegexp(c.want), "%q in %s", c.args, c.image)
	}
}

func TestShellReportsWhatItCannotApplyToPrograms(t *testing.T) {
	for script, want := range map[string]bool{
		"umask 077": true, "ulimit -f 1": true, "command umask 077": true, "builtin ulimit -n 8": true,
		"(ulimit -n 8) 2>/dev/null || true": true, "echo $(umask)": true, "sh -c 'umask 077' || true": true, "sh -Qc : || true": true,
		"echo umask ulimit": false, "command -v umask": false, "command": false,
	} {
		reported := false
		c := container{
			pod:  staticpod.Pod{Container: "etcd", Images: map[string]string{"etcd": "etcd:3.5.21-0"}, Dir: "/"},
			root: t.TempDir(), unsupported: func() { reported = true },
		}
		out := gbytes.NewBuffer()
		err := c.enter([]string{"sh", "-c", script}, harness.Streams{Out: out, Err: out})
		if reported != want {
			t.Errorf("%s: got reported=%t, want %t; the output is %q, and the error %v", script, reported, want, out.Contents(), err)
		}
	}
}
