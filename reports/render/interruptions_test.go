package render_test

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func interrupted(step int, name string, after int64, power bool, outcome reports.InterruptionOutcome, detail string) reports.Report {
	return reports.Report{Scenario: "etcd-snapshot-restore", Runtime: "process", EtcdVersion: "3.7.3",
		Interruption: &reports.Interruption{Step: step, Name: name, After: after, Power: power, Outcome: outcome, Detail: detail}}
}

func TestInterruptions(t *testing.T) {
	const exists = "in the second run step 2 (restore the snapshot) on m1 exited with status 1; at last it printed: Error: the directory exists"
	drills := []reports.Report{
		{Scenario: "etcd-snapshot-restore", Runtime: "process", EtcdVersion: "3.7.3"}, // not interrupted
		interrupted(2, "restore the snapshot", 0, true, reports.DataStillThere, exists),
		interrupted(1, "fetch the snapshot", 0, false, reports.Converges, ""),
		interrupted(2, "restore the snapshot", 0, false, reports.DataStillThere, exists),
		interrupted(2, "restore the snapshot", 250, false, reports.DataStillThere, exists),
		interrupted(2, "restore the snapshot", 250, true, reports.NotSeen, "the step had ended before it could be stopped"),
		interrupted(1, "fetch the snapshot", 0, true, reports.Converges, ""),
		interrupted(3, "announce | it", 0, false, reports.Converges, ""),
	}
	lost := reports.Report{Scenario: "mine", Runtime: "process", EtcdVersion: "3.7.3", Steps: []reports.Step{{By: "restore.sh"}},
		Interruption: &reports.Interruption{Step: 4, Name: "rm -rf /var/lib/etcd", Outcome: reports.DataLost, Detail: "in the second run it failed", Data: "the data of m1 are on no host any more"}}
	all := reports.CountInterrupted(append(drills, lost))
	golden(t, "interruptions.txt", render.Style{}.Interruptions(all), 0)
	golden(t, "interruptions.md", render.InterruptionsMarkdown(all[:1]), 0)

	// Step 4 was not tried, and one of two interruptions at step 6 lost writes.
	mixed := reports.Interrupted{Scenario: "mixed", Runtime: "container", Etcd: "3.6.1", Drills: 7, Steps: []reports.InterruptedStep{
		{Step: 1, After: reports.Converges}, {Step: 2, After: reports.Converges}, {Step: 3, Power: reports.Converges}, {Step: 5, After: reports.Converges},
		{Step: 6, Name: "start etcd", After: reports.Converges, Power: reports.WritesLost}, {Step: 7, Name: "wipe", After: reports.DataLost},
	}}
	golden(t, "interruptions-several.md", render.InterruptionsMarkdown(append(all, mixed)), 0)
}

// An outcome is never better than the worst that was seen.
func TestTheWorstInterruptionCounts(t *testing.T) {
	worse := []reports.InterruptionOutcome{reports.Converges, reports.DataStillThere, reports.DataLost}
	for i, a := range worse {
		for j, b := range worse {
			got := reports.CountInterrupted([]reports.Report{interrupted(1, "", 0, false, a, ""), interrupted(1, "", 0, false, b, "")})
			if want := worse[max(i, j)]; got[0].Steps[0].After != want {
				t.Errorf("%s and %s are %s, want %s", a, b, got[0].Steps[0].After, want)
			}
		}
	}
}
