//go:build linux

package inspect

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
)

func TestAccessDependsOnEveryDirectory(t *testing.T) {
	a := parseAccounts("root:x:0:0:\netcd:x:9:9:\nops:x:1000:1000:\n", "etcd:x:9:\nadm:x:4:ops\n")
	for name, c := range map[string]struct {
		route route
		want  string // the readers and the writers
	}{
		"private":               {route{{Mode: 0o755}, {Mode: 0o600, Uid: 9}}, "[etcd] [etcd]"},
		"public":                {route{{Mode: 0o711}, {Mode: 0o644}}, "[*] []"},
		"a closed directory":    {route{{Mode: 0o700}, {Mode: 0o777}, {Mode: 0o666}}, "[] []"},
		"a group with a member": {route{{Mode: 0o755}, {Mode: 0o640, Gid: 4}}, "[ops] []"},
		"a group without one":   {route{{Mode: 0o755}, {Mode: 0o660}}, "[] []"},
		"a writable directory":  {route{{Mode: 0o777}, {Mode: 0o700}, {Mode: 0o600}}, "[] [*]"},
		"a directory like /tmp": {route{{Mode: 0o1777}, {Mode: 0o600}}, "[] []"},
	} {
		readers := a.names(func(u user) bool { return u.canRead(c.route) })
		writers := a.names(func(u user) bool { return u.canChange(c.route) })
		if got := fmt.Sprint(readers, writers); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600))
}

const manifest = `{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {restartPolicy: Never, volumes: [{name: v, hostPath: {path: %q}}],
  containers: [{name: etcd, image: etcd, command: [etcd, --data-dir=/v/data, --key-file=/v/key], volumeMounts: [{name: v, mountPath: /v}]}]}}`

func TestInspectFollowsAManifestAndReturnsNoKey(t *testing.T) {
	dir, secret := t.TempDir(), strings.Repeat("A", 40)
	write(t, dir+"/manifests/etcd.yaml", fmt.Sprintf(manifest, dir))
	write(t, dir+"/manifests/other.yaml", "-----BEGIN PRIVATE KEY-----\n"+secret)
	write(t, dir+"/key", secret)
	must(t, unix.Mkfifo(dir+"/manifests/pipe", 0o600))
	state, err := new(Host).Inspect(t.Context(), etcdfiles.Query{ManifestDir: dir + "/manifests"})
	must(t, err)
	if key := state.Files[dir+"/key"]; key.Flag != "key-file" || key.Mode != "0600" || state.RestartPolicy != "Never" {
		t.Errorf("got %+v, want the key-file with mode 0600, and the policy Never", state)
	}
	if strings.Contains(fmt.Sprint(state), secret) {
		t.Errorf("the state has a private key: %+v", state)
	}
}

func TestDataKeepTheirIdentityUntilTheyAreReplaced(t *testing.T) {
	data := t.TempDir() + "/data"
	identityWith := func(segment string) string {
		write(t, data+"/member/wal/"+segment, "")
		return inspect(etcdfiles.Query{ManifestDir: t.TempDir(), Paths: map[string]harness.EffectObject{data: harness.ObjectData}}).Files[data].Identity
	}
	empty, first, grown := identityWith("0.tmp"), identityWith("0.wal"), identityWith("1.wal")
	must(t, os.Rename(data, data+".old"))
	if replaced := identityWith("0.wal"); empty != "" || first != grown || replaced == first {
		t.Errorf("got %q, %q, %q and %q; want none, the same twice, and another", empty, first, grown, replaced)
	}
}

func TestUnitStateReadsLinks(t *testing.T) {
	dir := t.TempDir()
	must(t, os.Mkdir(dir+"/a.target.wants", 0o700), os.Symlink("../enabled", dir+"/a.target.wants/enabled"), os.Symlink(os.DevNull, dir+"/masked"))
	for _, want := range []string{etcdfiles.Enabled, etcdfiles.Disabled, etcdfiles.Masked} {
		if got := unitState(dir, want); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
