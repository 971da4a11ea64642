package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestALimitationExcusesOnlyWhatItCanExplain(t *testing.T) {
	const held, violated, inconclusive = harness.Held, harness.Violated, harness.Inconclusive
	naming := func(term string) harness.Limitation { return harness.Limitation{Terms: []string{"other", term}} }
	for name, c := range map[string]struct {
		limitation harness.Limitation
		check      string
		is, want   harness.Verdict
	}{
		"a pass":                   {harness.Limitation{}, "members-are", held, held},
		"a doubtful pass":          {harness.Limitation{PreventsPass: true}, "members-are", held, inconclusive},
		"a violation":              {harness.Limitation{}, "members-are", violated, inconclusive},
		"permanent harm":           {harness.Limitation{PreventsPass: true}, "backups-kept", violated, violated},
		"a failed step":            {naming("failed.db"), "members-are", violated, inconclusive},
		"a failed line":            {naming("line.db"), "members-are", violated, inconclusive},
		"its first error":          {naming("first.db"), "members-are", violated, inconclusive},
		"a step that succeeded":    {naming("good.db"), "members-are", violated, violated},
		"a failure in a test":      {naming("tested.db"), "members-are", violated, violated},
		"a pass despite a failure": {naming("failed.db"), "members-are", held, held},
	} {
		ev := &harness.Evidence{
			Limitations: []harness.Limitation{c.limitation},
			FailedLines: []harness.FailedLine{{StepFailure: harness.StepFailure{FirstError: "no first.db", Output: "no line.db"}}},
			Steps: []harness.StepRecord{
				{Command: "ls good.db", Outcome: harness.StepSucceeded},
				{Command: "ls tested.db", Outcome: harness.StepFailed, Tolerated: true},
				{Expanded: "ls failed.db", Outcome: harness.StepFailed},
			},
		}
		ev.Procedure.Completed = true
		findings := withExcuse(ev, []harness.Finding{{Check: c.check, Kind: harness.Promise, Verdict: c.is}})
		if got := harness.Judge(findings, false); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
