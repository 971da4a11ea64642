package workstation

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// playTasks passes tasks to the callback plugin, without Ansible, and prints the keys of its reports. Its arguments are the plugin's
// source, and "OUTCOME MODULE CONDITION" for each task. The playbook does not end, as if it hung.
const playTasks = `
import sys
from unittest.mock import Mock
sys.modules["ansible"] = sys.modules["ansible.plugins.callback"] = Mock(CallbackBase=object)
sys.modules["ansible.release"] = Mock(__version__="2.99.1")
sys.modules["socket"] = Mock(**{"socket.return_value.connect.side_effect": OSError})
exec(sys.argv[1])
call = lambda *report: print(report[-1])
plugin = CallbackModule()
for task in sys.argv[2:]:
    outcome, module, condition = task.split(" ", 2)
    getattr(plugin, "v2_runner_on_" + outcome)(Mock(_task=Mock(action=module, when=[condition]), _result={}))
`

func TestSkippedTasksCountUnlessThePlaybookSupportsDebian(t *testing.T) {
	needs.Declare(t, needs.CPU)
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("this machine has no Python")
	}
	const onRedHat = "skipped service ansible_os_family == 'RedHat'"
	for tasks, want := range map[string]bool{
		onRedHat:                         true,
		onRedHat + ";ok command restore": true,
		onRedHat + ";ok service ansible_os_family != 'RedHat'":     false,
		onRedHat + ";failed service ansible_os_family == 'Debian'": false,
		"skipped shell ansible_facts['distribution'] == 'Ubuntu'":  true,
		"skipped shell ansible_os_family == 'Debian' and restore":  false,
		"skipped command ansible_selinux.status == 'enabled'":      false,
		"skipped fail ansible_os_family == 'Windows'":              false,
		"skipped service restart":                                  false,
	} {
		args := append([]string{"-c", playTasks, embedded("firedrill.py")}, strings.Split(tasks, ";")...)
		out, err := exec.CommandContext(t.Context(), "python3", args...).CombinedOutput()
		var r runner
		r.reported(realstep.Step{Kind: realstep.Lack, Key: supportsDebian, Title: "another playbook"})
		for key := range strings.FieldsSeq(string(out)) {
			r.reported(realstep.Step{Kind: realstep.Lack, Key: key})
		}
		if got := len(r.branches.skipped()) > 0; err != nil || got != want {
			t.Errorf("%s: reported: %v, want %v: %v %s", tasks, got, want, err, out)
		}
	}
}
