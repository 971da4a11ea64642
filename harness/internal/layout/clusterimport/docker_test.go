//go:build linux

package clusterimport

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

var dockerNode = "-- a/says/pgrep --\n7 etcd\n-- a/proc/7/cgroup --\n0::/system.slice/docker-" + strings.Repeat("a", 64) + ".scope\n-- a/says/labels --\n/kv {}\n"

func TestImportFindsTheUnitOfAContainer(t *testing.T) {
	fakeNodes(t, dockerNode+`-- a/says/list-units --
app.service loaded active running Its client
kv.service loaded active running The store
-- a/says/show --
Before=app.service kv.service
LoadState=loaded
-- a/etc/systemd/system/app.service --
[Service]
ExecStart=docker run app
-- a/etc/systemd/system/kv.service --
[Service]
ExecStart=/bin/sh /opt/start
[Install]
WantedBy=multi-user.target
-- a/opt/start --
exec docker run --net host --env-file /etc/kv.env -v /srv:/d etcd:v3.6.5
-- a/etc/kv.env --
ETCD_DATA_DIR=/d
`)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantFiles(t, "out/a", "etc/kv.env etc/systemd/system/kv.service opt/start")
	wantIn(t, text, "a: etcd 3.6.5 started by kv.service")
	wantCleanDiff(t)
}

func TestImportFindsTheProjectOfAContainer(t *testing.T) {
	fakeNodes(t, dockerNode+strings.ReplaceAll(`-- a/says/labels --
/kv {"*.project":"prod","*.service":"kv","*.project.working_dir":"/opt/kv","*.project.config_files":"base.yml,/opt/kv/prod.yml"}
-- a/opt/kv/base.yml --
services: {kv: {image: "etcd:$TAG", network_mode: host, working_dir: /d}}
-- a/opt/kv/prod.yml --
services: {kv: {restart: always, volumes: ["data:/d"]}}
volumes: {data: }
-- a/opt/kv/.env --
TAG=v3.6.5
DB_PASSWORD=hunter22
-- a/opt/kv/test.yml --
`, "*", "com.docker.compose"))
	_, err := run(t, Options{}, "a")
	must(t, err)
	wantFiles(t, "out/a", "opt/kv/.env opt/kv/base.yml opt/kv/prod.yml")
	wantIn(t, content("out/a/opt/kv/.env"), "DB_PASSWORD=REDACTED")
	wantDataIn(t, layout.DockerVolumes+"/prod_data/_data/default.etcd")
	wantCleanDiff(t)
}

func TestImportWritesAScriptForABareContainer(t *testing.T) {
	fakeNodes(t, dockerNode+`-- a/says/inspect --
[{"Config": {"Image": "etcd:v3.6.5", "User": "7:7", "Env": ["ROOT_PASSWORD=hunter22", "NOTE=it's $(here)"],
  "Entrypoint": ["etcd", "--data-dir=/d"], "Cmd": ["--listen-client-urls", "http://0.0.0.0:2379"]},
  "HostConfig": {"NetworkMode": "default", "RestartPolicy": {"Name": "always"}, "PortBindings": {"2379/tcp": [{"HostIp": "", "HostPort": "2379"}]}},
  "Mounts": [{"Type": "bind", "Source": "/srv/kv", "Destination": "/d", "RW": true}]}]
`)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "sudo -n docker inspect", "a secret was replaced")
	wantIn(t, content("out/a"+runScript), "ROOT_PASSWORD=REDACTED", `'NOTE=it'\''s $(here)'`, "--user 7:7")
	wantDataIn(t, "/srv/kv")
	wantCleanDiff(t)
}

func TestImportRefusesTwoContainersAndK3s(t *testing.T) {
	for want, node := range map[string]string{
		"in the containers kv and kv": dockerNode + "-- a/says/pgrep --\n7 etcd\n8 etcd\n-- a/proc/8/cgroup --\n1:name=systemd:/docker/" + strings.Repeat("b", 64),
		"k3s.service belongs to K3s":  "-- a/says/list-units --\nk3s.service loaded active running K3s",
	} {
		t.Run(want, func(t *testing.T) {
			fakeNodes(t, node)
			text, _ := run(t, Options{}, "a")
			wantIn(t, text, want)
			wantFiles(t, "out", "")
		})
	}
}

func wantDataIn(t *testing.T, want string) {
	t.Helper()
	c, err := layout.Load("out", 0, nil)
	must(t, err)
	if got := c.Members[0].DataDir; got != want {
		t.Errorf("got the data directory %s, want %s", got, want)
	}
}
