package starter_test

import (
	"path/filepath"
	"strings"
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
		"a proxy":       {"args: [-f, /etc/kube-apiserver.cfg]", "restores_data=yes; stop_etcd; start_etcd starting", onlyEtcd},
		"no API server": {"# not kube-apiserver", "restores_data=yes; stop_etcd; start_etcd starting", onlyEtcd},
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "pod.yaml"), c.pod+"\n")
		if got := bash(t, dir, functions+"{ "+c.commands+"; } >/dev/null"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyTheEnabledUnitsOfTheControlPlaneAreStarted(t *testing.T) {
	dir := t.TempDir()
	for unit, command := range map[string]string{
		"api":      `/usr/bin/kube-apiserver \`,
		"api@":     "/usr/bin/kube-apiserver --secure-port=%i",
		"disabled": "kube-scheduler",
		"haproxy":  "/usr/sbin/haproxy -f /etc/haproxy/kube-apiserver.cfg",
		"wait":     "/opt/wait-for-kube-apiserver 60",
	} {
		write(t, filepath.Join(dir, "units", unit+".service"), "[Service]\nExecStart="+command+"\n")
	}
	got := bash(t, dir, hostFunctions(t, generate(t, "systemd", "data-lost"), "m1")+`
		set -e
		manifest=$PWD/absent/etcd.yaml unit_dirs=(units)
		systemctl() { case $1 in stop | start) echo "$*" >&2 ;; is-enabled) [[ $* != *disabled* ]] ;; esac; }
		check_api_server; stop_api_server >/dev/null; start_api_server
		rm units/api.service; find_api_server || echo none`)
	const want = "warning disabled.service is not enabled, so a restore stops it and does not start it again\n" +
		"stop api.service disabled.service\nstart --no-block api.service\nnone\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestManifestsWithoutAKubeletGetAWarning(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "pod.yaml"), "- kube-apiserver\n")
	got := bash(t, dir, hostFunctions(t, generate(t, "systemd", "data-lost"), "m1")+`
		manifest=$PWD/etcd.yaml
		systemctl() { false; }
		check_api_server`)
	if !strings.HasPrefix(got, "warning the unit kubelet is missing") {
		t.Errorf("got %q, want a warning", got)
	}
}

func TestTheJobSavesTheKubeletsUnit(t *testing.T) {
	got := bash(t, t.TempDir(), jobFunctions(t)+"is_control_plane=yes; list_small_files() { :; }; list_files")
	if !strings.Contains(got, "\n/etc/systemd/system/kubelet.service\n") {
		t.Errorf("got the files %q, want the unit", got)
	}
}

func TestAnEmptyHostGetsItsKubeletAndOnlyAJobThatIsScheduled(t *testing.T) {
	functions := hostFunctions(t, generate(t, "systemd", "data-lost"), "m1") + `
		set -e
		manifest=$PWD/etcd.yaml
		systemctl() { case $1 in enable) echo "enable ${*: -1}" ;; is-enabled) false ;; esac; }
		may_run_member() { false; }; install_tools() { :; }; enter_phase() { :; }
		install_path() { echo "install $1"; }
		host_files_path() { echo "$PWD/copy"; }
		mkdir copy; mv saved copy/root
		install_host_files "$1" m1 archive`
	job := []string{"/opt/etcd-backup/backup.sh", "/etc/systemd/system/etcd-backup.service", "/etc/systemd/system/etcd-backup.timer"}
	for scheduled, getsJob := range map[string]bool{"m1 m2": true, "m2": false} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "pod.yaml"), "- kube-apiserver\n")
		for _, file := range append(job, "/etc/etcd-backup.conf") {
			write(t, filepath.Join(dir, "saved", file), "saved")
		}
		got := bash(t, dir, functions, scheduled)
		if !strings.Contains(got, "install /etc/etcd-backup.conf\n") || !strings.Contains(got, "enable kubelet\n") {
			t.Errorf("scheduled on %s: got %q, want the job's settings and an enabled kubelet", scheduled, got)
		}
		for _, file := range job {
			if strings.Contains(got, "install "+file+"\n") != getsJob {
				t.Errorf("scheduled on %s: got %q, want %s: %t", scheduled, got, file, getsJob)
			}
		}
	}
}
