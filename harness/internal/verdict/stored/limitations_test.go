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
		"only its command":         {naming("etcd.example"), "members-are", violated, violated},
		"only its other output":    {naming("listed.db"), "members-are", violated, violated},
		"a test for a file":        {naming("absent.db"), "members-are", violated, inconclusive},
		"a failed line":            {naming("line.db"), "members-are", violated, inconclusive},
		"its first error":          {naming("first.db"), "members-are", violated, inconclusive},
		"a failed backup job":      {naming("job.db"), "members-are", violated, inconclusive},
		"a step that succeeded":    {naming("good.db"), "members-are", violated, violated},
		"a failure in a test":      {naming("tested.db"), "members-are", violated, violated},
		"a pass despite a failure": {naming("failed.db"), "members-are", held, held},
		"another failure in doubt": {harness.Limitation{PreventsPass: true, Terms: []string{"other"}}, "members-are", violated, violated},
	} {
		ev := &harness.Evidence{
			Limitations: []harness.Limitation{c.limitation},
			FailedLines: []harness.FailedLine{{FirstError: "no first.db", Output: "no line.db"}},
			Steps: []harness.StepRecord{
				{Command: "ls good.db", Outcome: harness.StepSucceeded},
				{Output: harness.Output{Stderr: "no tested.db"}, Outcome: harness.StepFailed, Tolerated: true},
				{Command: "ssh etcd.example ls", Output: harness.Output{Stdout: "listed.db", Stderr: "no failed.db"}, Outcome: harness.StepFailed},
				{Command: "ssh $h test -f $f", Expanded: "ssh etcd.example test -f absent.db", Outcome: harness.StepFailed},
			},
			BackupJob: &harness.BackupJobRecord{Failure: &harness.JobFailure{Output: "no job.db"}},
		}
		ev.Procedure.Completed = true
		findings := withExcuse(ev, []harness.Finding{{Check: c.check, Kind: harness.Promise, Verdict: c.is}})
		if got := harness.Judge(findings, false); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestADoubtfulDrillCannotPassWithALongerRTO(t *testing.T) {
	ev := &harness.Evidence{Limitations: []harness.Limitation{{PreventsPass: true, Terms: []string{"user not found"}}}}
	ev.Procedure.Completed = true
	findings := withoutPass(ev, withExcuse(ev, []harness.Finding{
		{Check: "procedure-completed", Kind: harness.Promise, Verdict: harness.Held},
		{Check: "outage-within-limit", Kind: harness.Promise, Verdict: harness.Violated},
	}))
	if got := harness.Judge(findings, false); got != harness.Violated {
		t.Errorf("got %v, want violated", got)
	}

	findings[1].Verdict = harness.Held
	if got := harness.Judge(findings, false); got != harness.Inconclusive {
		t.Errorf("with a longer RTO: got %v, want inconclusive", got)
	}
}

func TestAMissingKeyExplainsOnlyAFailureThatDependsOnARead(t *testing.T) {
	read := harness.StepRecord{Place: "r.sh:1", Command: "etcdctl get /seed", Outcome: harness.StepSucceeded, Looks: true}
	failedRead := harness.StepRecord{Place: "r.sh:1", Command: "etcdctl get /seed", Outcome: harness.StepFailed, Looks: true}
	change := harness.StepRecord{Place: "r.sh:2", Command: "systemctl restart etcd", Outcome: harness.StepSucceeded}
	for name, c := range map[string]struct {
		failure harness.StepFailure
		steps   []harness.StepRecord
		want    bool
	}{
		"a pipeline":              {harness.StepFailure{Command: "ssh db-1 etcdctl get /seed | grep yes"}, nil, true},
		"a substitution":          {harness.StepFailure{Command: `test "$(etcdctl get /seed)"`}, nil, true},
		"an exit after the read":  {harness.StepFailure{Command: "exit 1", Output: "no seed"}, []harness.StepRecord{change, read}, true},
		"an error of etcdctl":     {harness.StepFailure{Command: "etcdctl get /seed | grep yes", Output: "Error: context deadline exceeded"}, nil, false},
		"a discarded error":       {harness.StepFailure{Command: "etcdctl get /seed 2>/dev/null"}, nil, false},
		"an exit after an error":  {harness.StepFailure{Command: "exit 1"}, []harness.StepRecord{failedRead}, false},
		"an exit after a change":  {harness.StepFailure{Command: "exit 1"}, []harness.StepRecord{read, change}, false},
		"another command's error": {harness.StepFailure{Command: "cp a b", Output: "cp: cannot stat 'a'"}, []harness.StepRecord{read}, false},
	} {
		ev := &harness.Evidence{Procedure: harness.ProcedureRecord{Failure: &c.failure}, Steps: c.steps}
		for _, term := range []string{"/seed", "etcdserver: key not found"} {
			if got := mayExplain(ev, harness.Limitation{Terms: []string{term}}); got != c.want {
				t.Errorf("%s: got %v for %q, want %v", name, got, term, c.want)
			}
		}
	}
}
