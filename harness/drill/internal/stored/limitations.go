package stored

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// excuseLimitations makes a drill inconclusive if its result may follow from something that it could not reproduce.
func excuseLimitations(ev *harness.Evidence, findings []harness.Finding) []harness.Finding {
	passed := ev.Procedure.Completed && harness.Judge(findings, ev.Strict) == harness.Held
	for _, l := range ev.Limitations {
		if l.PreventsPass || (!passed && mayExplain(ev, l)) {
			return excuseAllBut(permanentHarm, findings, "the recovery", l.Reason)
		}
	}
	return findings
}

// WasLimited reports whether a limitation of the drill may have kept the recovery from completing.
func WasLimited(ev *harness.Evidence) bool {
	return !ev.Procedure.Completed && slices.ContainsFunc(ev.Limitations, func(l harness.Limitation) bool { return mayExplain(ev, l) })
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
