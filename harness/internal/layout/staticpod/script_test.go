package staticpod

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

func TestScriptsAreFollowedToEtcd(t *testing.T) {
	const manifest = "{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {containers: [{name: etcd, image: etcd, env: [{name: NODE, value: m1}], %s}]}}"
	for container, want := range map[string]string{
		`command: [sh, -c, "exec etcd --name=m1"]`:                                              "name=m1",
		`command: [/bin/bash, -e, -c], args: ["/usr/local/bin/etcd --name $NODE"]`:              "name=m1",
		`args: [sh, -c, "mkdir -p /d && exec ionice -c2 etcd --name=m1"]`:                       "name=m1",
		`args: [sh, -c, "ulimit -n 65536 && exec etcd --name=$(NODE) >>/var/log/etcd 2>&1"]`:    "name=m1",
		`command: [sh, -ec, "set -u\nexport ETCD_NAME=m2\nexec etcd \\\n --data-dir='/a b'\n"]`: "data-dir=/a b name=m2",
		`command: [sh, -c, "ETCD_NAME=m2 exec etcd \"$@\"", sh], args: [--data-dir, /a]`:        "data-dir=/a name=m2",
		`command: [sh, -c, "etcd --name=m1 & wait"]`:                                            "name=m1",
		`command: [sh, -c, "rm -rf /var/lib/etcd; exec etcd --name=m1"]`:                        "error: it runs rm",
		`command: [sh, -c, "exec etcd --name=$(hostname)"]`:                                     "error: it runs hostname",
		`command: [sh, -c, ". /etc/default/etcd; exec etcd"]`:                                   "error: it reads /etc/default/etcd",
		`command: [sh, -c, "nice rm -rf /var/lib/etcd & exec etcd"]`:                            "error: it runs rm",
		`command: [sh, -c, "[ -d /var/lib/etcd/member ] && exec etcd"]`:                         "error: it runs a test of /var/lib/etcd/member",
		`command: [sh, -c, "echo etcd --name=m1"]`:                                              "error: the command does not start etcd",
		`command: [sh, -c, "exec etcd --name='m1"]`:                                             "error: closing quote",
		`command: [sh, -c, "etcdctl snapshot save /var/lib/etcd/backup.db"]`:                    "error: none of its containers",
	} {
		p, err := Parse(fmt.Appendf(nil, manifest, container))
		if says, refused := strings.CutPrefix(want, "error: "); refused || err != nil {
			if !refused || !errors.Is(err, ErrNoEtcd) || errors.Is(err, etcdstart.ErrUnknown) != strings.HasPrefix(says, "it ") || !strings.Contains(err.Error(), says) {
				t.Errorf("%s: %v, want %s", container, err, want)
			}
			continue
		}
		if settings, err := p.Config(nil); err != nil || strings.Join(settings.Flags(), " ") != want {
			t.Errorf("%s: %q with %q, %v, want %s", container, p.Argv, p.Env, err, want)
		}
	}
}

func TestAnEtcdInTheBackgroundEndsItsContainer(t *testing.T) {
	const manifest = "{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {hostNetwork: true, containers: [{name: etcd, image: etcd, command: [sh, -c, %q]}]}}"
	for script, ends := range map[string]bool{"etcd --name=m1 &": true, "etcd --name=m1 & wait": false} {
		p, err := Parse(fmt.Appendf(nil, manifest, script))
		if err != nil || strings.Contains(strings.Join(p.Flaws, " "), "background") != ends {
			t.Errorf("%s: flaw %q, %v", script, p.Flaws, err)
		}
	}
}
