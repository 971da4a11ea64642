package starter

import (
	"path/filepath"
	"testing"
)

func TestARestoreStopsAndStartsTheAPIServerNextToAUnit(t *testing.T) {
	const host = `
		set -e
		manifest=$PWD/etcd.yaml data_dir=$PWD db=none
		systemctl() { case $1 in stop | start) echo "$*" >&2 ;; esac; }
		crictl() { case $1 in ps) echo "${*: -1}" ;; esac; }
		xargs() { echo "stop $(cat)" >&2; }
		enter_phase() { :; }
		read_database() { false; }
	`
	const onlyEtcd = "stop etcd.service\nstart --no-block etcd.service\n"
	functions := hostFunctions(t, generate(t, "systemd", "data-lost"), "m1") + host
	for name, c := range map[string]struct{ pod, commands, want string }{
		"a restore": {
			"command: [kube-apiserver]", "restores_data=yes; stop_etcd; start_etcd starting",
			"stop kubelet\nstop ^kube-(apiserver|controller-manager|scheduler)$\n" + onlyEtcd + "start kubelet\n",
		},
		"a new member":  {"command: [kube-apiserver]", "restores_data=''; stop_etcd; start_etcd joining", onlyEtcd},
		"no API server": {"# not kube-apiserver", "restores_data=yes; stop_etcd; start_etcd starting", onlyEtcd},
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "pod.yaml"), c.pod+"\n")
		if got := bash(t, dir, functions+"{ "+c.commands+"; } >/dev/null"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
