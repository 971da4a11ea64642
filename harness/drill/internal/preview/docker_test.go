package preview_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
)

func TestHostsGetDockerOnlyIfAContainerIsCreated(t *testing.T) {
	for _, c := range []struct{ file, text, want string }{
		{"a.sh", "ssh m1 docker ps\ndocker run busybox\n# ssh m1 docker run busybox", "<nil>"},
		{"a.sh", "i=a.test/etcd\nssh m1 sudo docker run --rm $i:$TAG etcdutl version\nssh m1 docker run -v a:/a busybox ls", "&{[a.test/etcd:v3.6.5] [busybox]}"},
		{"a.sh", "ssh m1 'cd /opt && docker compose run a'\n-- cluster/all/opt/compose.yml --\nservices: {a: {image: tool}}", "&{[] [tool]}"},
		{"a.sh", "true\n-- cluster/cluster.yaml --\nbackup-job: {script: /opt/b, files: [/srv]}\n-- cluster/all/opt/b --\n#!/bin/sh\ndocker run etcd etcdctl", "&{[etcd] []}"},
		{"a.md", "```sh\nssh m1\ni=busybox\ndocker run $i true\n```", "&{[] [busybox]}"},
		{"a.yml", "- {hosts: all, vars: {i: busybox}, tasks: [command: 'docker run {{ i }}', docker_container: {image: tool}]}", "&{[] [busybox tool]}"},
		{"a.py", "#!/usr/bin/python3\nssh('docker', 'run', 'a.test/etcd:v3.6.5')", "&{[a.test/etcd:v3.6.5] []}"},
	} {
		t.Chdir(t.TempDir())
		must(t, layout.Write("cluster", "systemd"))
		must(t, os.Remove("cluster/cluster.yaml"))
		must(t, txtar.Write(txtar.Parse([]byte("-- book/"+c.file+" --\n"+c.text)), "."))
		cluster, err := layout.Load("./cluster", 0, nil)
		must(t, err)
		rb, err := runbook.Load("book/"+c.file, cluster, runbook.Options{Env: []string{"TAG=v3.6.5"}})
		must(t, err)
		rb.UseDocker(cluster)
		calls.UseDockerForJob(cluster)
		if got := fmt.Sprint(cluster.Dockerd); got != c.want {
			t.Errorf("%s:\ngot %s, want %s", c.text, got, c.want)
		}
	}
}

func TestCommandsInEtcdsImageAreChecked(t *testing.T) {
	withoutEngine(t)
	enter(t, `-- book/run.sh --
docker exec etcd sh -c 'etcdctl member list'
docker-compose run --rm etcd etcdctl snapshot restore a.db
docker run --rm --entrypoint etcdutl etcd:v3.7.0 snapshot status a.db
docker run --rm etcd:v3.4.3 sh -c true
cd /opt/etcd && docker compose up -d
docker exec app its-own-program
`)
	const want = "etcd lacks `etcdctl snapshot restore`: use etcdutl: run.sh:2\n" +
		"etcd cannot replace the missing image etcd:v3.4.3: run.sh:4\netcd's image lacks sh: run.sh:1\n" +
		"Compose does not find the project in /opt/etcd: run.sh:2\n"
	if got := warnings(t, container.Options{}, "docker", "book/run.sh", runbook.Options{On: "each"}); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestAnIgnoredCommandInEtcdsImageGetsNoWarning(t *testing.T) {
	withoutEngine(t)
	enter(t, `-- book/run.sh --
docker exec etcd rm -f /tmp/scratch || true
sudo docker exec etcd ls "$(pwd)" || :
docker exec etcd mv /a /b || exit 1
unpack() { docker exec etcd zstd -d a.zst; }
unpack || true
`)
	const want = "etcd's image lacks mv: run.sh:3\netcd's image lacks zstd: run.sh:4\n"
	if got := warnings(t, container.Options{}, "docker", "book/run.sh", runbook.Options{On: "each"}); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
