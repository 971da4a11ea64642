package command

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func TestStepsOnRealHostsThatOnlyLook(t *testing.T) {
	for text, changes := range map[string]bool{
		"sudo systemctl --no-pager status etcd":                                        false,
		"sudo -u etcd timeout 5 /usr/local/bin/etcdctl member list | cut -d, -f1":      false,
		`. /etc/default/etcd; etcdctl --endpoints "$URL" endpoint health 2>/dev/null`:  false,
		`sudo bash -c "journalctl -u etcd | tail"`:                                     false,
		`sed -n s/^A=//p /etc/default/etcd | awk -F ', ' '$3 > 1 { print $1 }' | sort`: false,
		"crictl ps --name etcd; curl -fsS http://m1:2379/health":                       false,
		"sudo systemctl stop etcd":                                                     true,
		"sudo bash -s":                                                                 true,
		"sudo -i":                                                                      true,
		"sed -Ei s/a/b/ /etc/default/etcd":                                             true,
		"journalctl --vacuum-size=1":                                                   true,
		"curl -sSo /var/tmp/db http://backups.example/db":                              true,
		"echo A=1 | sudo tee -a /etc/default/etcd":                                     true,
		"echo $(rm -r /var/lib/etcd)":                                                  true,
		". ./restore.sh":                                                               true,
		"crictl stop 1a2b":                                                             true,
	} {
		if got := Changes(realstep.Step{Kind: realstep.SSH, Command: text}.Call("")); got != changes {
			t.Errorf("%s: changes is %t", text, got)
		}
	}
	for module, changes := range map[string]bool{"ansible.builtin.set_fact": false, "stat": false, "ansible.builtin.copy": true} {
		if got := Changes(realstep.Step{Kind: realstep.ModuleTask, Command: module}.Call("")); got != changes {
			t.Errorf("the module %s: changes is %t", module, got)
		}
	}
}

func TestALongSummaryLosesItsWrappersFirst(t *testing.T) {
	const restore = "etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name db-1"
	for text, want := range map[string]string{
		"sudo " + restore: "sudo " + restore,
		"sudo -n env A=1 timeout --kill-after 5 600 " + restore: "… " + restore,
	} {
		if got := Summary(realstep.Step{Kind: realstep.SSH, Command: text}.Call("")); got != want {
			t.Errorf("got the summary %q, want %q", got, want)
		}
	}
}
