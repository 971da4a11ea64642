package stored

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// limitation excuses a drill whose result may follow from something that it could not reproduce.
func limitation(ev *harness.Evidence, verdict harness.Verdict) *excuse {
	for _, l := range ev.Limitations {
		if l.PreventsPass || (!hasPassed(ev, verdict) && mayExplain(ev, l)) {
			return &excuse{subject: "the recovery", reason: l.Reason, unexplained: permanentHarm, isLimitation: true}
		}
	}
	return nil
}

func mayExplain(ev *harness.Evidence, l harness.Limitation) bool {
	failures := failureTexts(ev)
	return len(l.Terms) == 0 || slices.ContainsFunc(l.Terms, func(term string) bool { return strings.Contains(failures, term) })
}

// failureTexts returns the commands of a recovery that failed unexpectedly, and their output.
func failureTexts(ev *harness.Evidence) string {
	var texts []string
	if f := ev.Procedure.Failure; f != nil {
		texts = append(texts, f.Command, f.Expanded, f.FirstError, f.Output, f.Messages)
	}
	for _, f := range ev.FailedLines {
		if !f.Tolerated {
			texts = append(texts, f.Command, f.Expanded, f.FirstError, f.Output)
		}
	}
	for _, s := range ev.Steps {
		if s.Outcome == harness.StepFailed && !s.Tolerated {
			texts = append(texts, s.Command, s.Expanded, s.Output.Stdout, s.Output.Stderr)
		}
	}
	return strings.Join(texts, "\n")
}
