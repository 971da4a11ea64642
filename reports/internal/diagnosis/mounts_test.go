package diagnosis

import (
	"cmp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestACommandThatMeetsAMountPointIsAtFault(t *testing.T) {
	const (
		removed = "rm: cannot remove '/var/lib/etcd': Device or resource busy"
		moved   = "mv: cannot move 'etcd' to 'etcd.old': Device or resource busy"
		renamed = "OSError: [Errno 18] Invalid cross-device link: '/var/lib/new' -> '/var/lib/etcd/member'"
	)
	actions := map[string]harness.CallAction{"rm": harness.ActionRemove, "mv": harness.ActionMove}
	findings := []harness.Finding{{Check: "members-are", Kind: harness.Promise, Verdict: harness.Violated}}
	for name, c := range map[string]struct {
		commands, printed          string // the first command prints
		wentOn, emptied, unmounted bool
		want                       string
	}{
		"rm ends the runbook":        {commands: "rm /var/lib/etcd", printed: removed, emptied: true, want: "cannot be removed"},
		"rm of a parent":             {commands: "rm /var/lib", printed: removed, emptied: true, want: "cannot be removed"},
		"mv leaves the old data":     {commands: "mv etcd etcd.old", printed: moved, wentOn: true, want: "cannot be removed or renamed"},
		"the new data lands inside":  {commands: "rm /var/lib/etcd;mv /new /var/lib/etcd", printed: removed, wentOn: true, emptied: true, want: "cannot be removed"},
		"a rename crosses it":        {commands: "python3 swap.py", printed: renamed, want: "cannot be renamed or linked"},
		"rm has emptied it, no harm": {commands: "rm /var/lib/etcd", printed: removed, wentOn: true, emptied: true},
		"it is no mount point":       {commands: "rm /var/lib/etcd", printed: removed, unmounted: true},
	} {
		var calls []harness.StepCall
		for command := range strings.SplitSeq(c.commands, ";") {
			argv := strings.Fields(command)
			action := cmp.Or(actions[argv[0]], harness.ActionChange)
			calls = append(calls, harness.StepCall{Host: "m1", Text: command, Program: argv[0], Action: action, Args: argv[1:], Operands: argv[1:]})
		}
		ev := script("", calls...)
		for i := range ev.Steps {
			ev.Steps[i].Host = "m1"
		}
		ev.Steps[0].Output.Stderr = c.printed
		if ev.Procedure.Completed = c.wentOn; !c.wentOn {
			ev.Procedure.Failure = &harness.StepFailure{Step: 1, Host: "m1", ExitCode: 1, Output: c.printed}
		}
		if c.emptied {
			ev.Effects = []harness.StepEffect{{Step: 1, Host: "m1", Object: harness.ObjectData, Name: harness.DataDir, Change: harness.ChangeRemoved}}
		}
		if !c.unmounted {
			ev.Settings.Before.Hosts = map[string]harness.HostSettings{"m1": {MountPoints: []string{harness.DataDir}}}
		}

		g := NewWithT(t)
		got := cmp.Or(Find(ev, findings, nil), &Cause{})
		if c.want == "" {
			g.Expect(got.ID).NotTo(Equal("mount-point"), name)
		} else {
			g.Expect(got).To(And(HaveField("ID", "mount-point"), HaveField("Step", 1), HaveField("Text", ContainSubstring(c.want))), name)
		}
	}
}

func TestAnEtcdWithoutDataCannotCreateItsLogInAMountPoint(t *testing.T) {
	ev := script("", harness.StepCall{Program: "systemctl", Action: harness.ActionStart})
	ev.Hosts = []string{"m1"}
	ev.Settings.After.Members = map[string][]string{"m1": {"wal-dir=/wal"}}
	ev.Settings.After.Hosts = map[string]harness.HostSettings{"m1": {MountPoints: []string{"/wal"}}}
	ev.Starts = []harness.HostStart{{Host: "m1", At: 1, EtcdStart: &harness.EtcdStart{Data: harness.NoData}}}
	ev.Exits = make([]harness.HostExit, 1)
	ev.Exits[0].Host = "m1"
	ev.Exits[0].At = 2
	ev.Exits[0].Words = "failed to create WAL: mkdir /wal.tmp: permission denied"
	findings := []harness.Finding{{Check: "every-member-serves", Kind: harness.Promise, Verdict: harness.Violated}}
	NewWithT(t).Expect(Find(ev, findings, nil)).To(HaveField("Text", ContainSubstring("cannot create a write-ahead log in the mount point /wal")))
}
