package preview_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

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
		{"a.sh", "on() { local host=$1; shift; ssh -no BatchMode=yes $host sudo \"$@\"; }\ntrap -- 'on m1 docker run tool' TERM", "&{[] [tool]}"},
		{"a.sh", "scp node.sh m1:/tmp && ssh $OPTIONS m1 sh /tmp/node.sh\n-- book/node.sh --\ndocker run tool", "&{[] [tool]}"},
		{"a.yml", "- {hosts: all, tasks: [shell: '{% if a %}docker run one{% else %}docker run two{% endif %}']}", "&{[] [one two]}"},
		{"a.yml", "- {hosts: all, tasks: [{command: docker run tool, delegate_to: localhost}, {command: docker run tool, tags: os}]}", "<nil>"},
		{"a.yml", "- {hosts: all, roles: [r]}\n-- book/roles/r/tasks/main.yml --\n- script: s.sh\n-- book/roles/r/files/s.sh --\ndocker run tool", "&{[] [tool]}"},
		{"a.py", "#!/usr/bin/python3\nssh('docker', 'run', 'a.test/etcd:v3.6.5')", "&{[a.test/etcd:v3.6.5] []}"},
	} {
		t.Chdir(t.TempDir())
		must(t, layout.Write("cluster", "systemd"))
		must(t, os.Remove("cluster/cluster.yaml"))
		must(t, txtar.Write(txtar.Parse([]byte("-- book/"+c.file+" --\n"+c.text)), "."))
		cluster, err := layout.Load("./cluster", 0, nil)
		must(t, err)
		rb, err := runbook.Load("book/"+c.file, cluster, runbook.Options{Args: []string{"--skip-tags=apps,os"}, Env: []string{"TAG=v3.6.5"}})
		must(t, err)
		rb.UseDocker(cluster)
		calls.UseDockerForJob(cluster)
		if got := fmt.Sprint(cluster.Dockerd); got != c.want {
			t.Errorf("%s:\ngot %s, want %s", c.text, got, c.want)
		}
	}
}
