package derived

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
)

func describe(calls []harness.StepCall) (lines []string) {
	for _, c := range calls {
		line := fmt.Sprint(c.Place, " ", c.User, " ", c.Action, ": ", c.Program, " ", c.Subcommand, " ", c.Operands)
		if c.Writes != nil {
			line += fmt.Sprintf(" writes %q to %v", c.Input, c.Writes)
		}
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func TestTheCallsOfAStep(t *testing.T) {
	file := harness.RunbookFile{Path: "/r/s.sh", HereDocuments: []harness.HereDocument{{Command: 4, Input: 5}, {Command: 20, Input: 20}}, Continued: []int{6}}
	const command, task = harness.StepCommand, harness.StepTask
	for name, c := range map[string]struct {
		step harness.StepRecord
		want []string
	}{
		"are one change if it evaluates an input that was cut": {
			harness.StepRecord{Kind: command, Place: "s.sh:1", Command: `sudo bash -c 'eval "$(cat)" && restore'`, Input: "f() {", InputDropped: 9},
			[]string{"s.sh:1 change: eval []"},
		},
		"have the values of its variables": {
			harness.StepRecord{Kind: command, Place: "s.sh:1", Command: `etcdctl member remove "$id"`, Expanded: "etcdctl member remove 5a17"},
			[]string{"s.sh:1 change: etcdctl member remove [5a17]"},
		},
		"have their own lines in a here-document, whose continued lines are joined": {
			harness.StepRecord{Kind: command, Place: "s.sh:4", Command: "sudo bash -s", Input: "systemctl stop etcd\nmv a   b\nsudo -u etcd rm c\n"},
			[]string{"s.sh:5 root stop: systemctl stop [etcd]", "s.sh:6 root move: mv [a b]", "s.sh:8 etcd remove: rm [c]"},
		},
		"have their own lines in a here-document, whose continued lines are kept": {
			harness.StepRecord{Kind: command, Place: "s.sh:4", Command: "bash <<'E'\ntrue\nmv a \\\n b\nrm c\nE\n"},
			[]string{"s.sh:5 idle: true []", "s.sh:6 move: mv [a b]", "s.sh:8 remove: rm [c]"},
		},
		"have their own lines in a quoted script that a function passes on": {
			harness.StepRecord{Kind: command, Place: "s.sh:2, called from s.sh:20", Command: "\nchown etcd: a\nexit 1"},
			[]string{"s.sh:21 chown: chown [etcd: a]", "s.sh:22 exit: exit [1]"},
		},
		"have the files that they write, and the data": {
			harness.StepRecord{Kind: command, Command: "echo $(date) >a; sudo tee b", Input: "rm x\n"},
			[]string{"read: date []", `idle: echo [$(date)] writes "" to [a]`, `root write: tee [b] writes "rm x\n" to [b]`},
		},
		"lack those behind ssh, which are steps": {
			harness.StepRecord{Kind: command, Command: "ssh m2 rm a && pidof etcd"}, []string{"query: pidof [etcd]"},
		},
		"of an operation are those on its host": {
			harness.StepRecord{Kind: harness.StepOperation, Command: "firedrill host exec m1 -- sh -c 'rm a'"}, []string{"remove: rm [a]"},
		},
		"of a task follow from its module's arguments": {
			harness.StepRecord{Kind: task, Command: "ansible.builtin.systemd", Expanded: "ansible.builtin.systemd name=etcd state=stopped"},
			[]string{"stop: systemd [etcd]"},
		},
		"of a skipped task are none": {harness.StepRecord{Kind: task, Outcome: harness.StepSkipped, Command: "rm a"}, nil},
		"of a block are none":        {harness.StepRecord{Kind: harness.StepBlock, Command: "rm a"}, nil},
	} {
		calls, _ := Calls(&harness.Evidence{RunbookFile: file, Steps: []harness.StepRecord{c.step}})
		if diff := cmp.Diff(c.want, describe(calls)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestAFailureHasTheCallsBehindSSH(t *testing.T) {
	_, calls := Calls(&harness.Evidence{Procedure: harness.ProcedureRecord{Failure: &harness.StepFailure{Place: "s.sh:3", Command: "ssh m1 sudo systemctl start etcd"}}})
	if diff := cmp.Diff([]string{"s.sh:3 root start: systemctl start [etcd]"}, describe(calls)); diff != "" {
		t.Error(diff)
	}
}

func TestAScriptThatPollsKeepsTheCallsOfItsChanges(t *testing.T) {
	ev := &harness.Evidence{}
	for range 2 * maxCalls {
		ev.Steps = append(ev.Steps, harness.StepRecord{Kind: harness.StepCommand, Command: "pidof etcd", Looks: true})
	}
	ev.Steps = append(ev.Steps, harness.StepRecord{Kind: harness.StepCommand, Command: "rm a"})
	if calls, _ := Calls(ev); len(calls) != maxCalls+1 || calls[maxCalls].Program != "rm" {
		t.Errorf("got %d calls that end in %+v, want %d that end in rm", len(calls), calls[len(calls)-1], maxCalls+1)
	}
}
