package reports_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestOnlyChangesThatNeverSucceededAreListed(t *testing.T) {
	g := NewWithT(t)
	ev := emptyEvidence()
	add := func(host, command string, code int) *harness.StepRecord {
		n := len(ev.Steps) + 1
		output := harness.Output{ExitCode: code, Stderr: "a warning\nError: member not found\n"}
		ev.Steps = append(ev.Steps, harness.StepRecord{Number: n, By: "run.sh", Host: host, Command: command, Output: output, At: ms(10), Took: ms(1)})
		return &ev.Steps[n-1]
	}
	add("m1", "a block of a page", 1).Took = ms(5)
	add("m1", "etcdctl member remove 5a", 1)
	add("m1", "etcdctl member remove 5a", 1)
	add("m2", "etcdctl member add m3", 1)
	add("m2", "etcdctl member add m3", 0)
	add("m2", "chown etcd: /var/lib/etcd", 2)
	add("m3", "chown etcd: /var/lib/etcd", 0)
	add("m3", "pidof etcd", 1).Looks = true
	add("m3", "sleep 9; reboot", 255).Error = "it was interrupted"
	add("m3", "mkdir /restore", 1).Tolerated = true
	ev.FailedLines = []harness.FailedLine{{Command: "mkdir out", ExitCode: 1, Tolerated: true}}

	g.Expect(reports.New(ev, nil, nil, reports.Timings{}).FailedChanges).To(BeEmpty(), "the runbook did not complete")
	ev.Procedure.Completed = true
	g.Expect(reports.New(ev, nil, nil, reports.Timings{}).FailedChanges).To(Equal([]reports.FailedChange{
		{Step: 3, Host: "m1", Command: "etcdctl member remove 5a", ExitCode: 1, Output: "Error: member not found"},
		{Step: 6, Host: "m2", Command: "chown etcd: /var/lib/etcd", ExitCode: 2, Output: "Error: member not found"},
	}))
}
