package sweep

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// outcome describes the result of a run in one line.
func outcome(r policy.Run, measuresLoss bool) string {
	took := seconds(r.Took)
	if r.Broke != "" {
		return fmt.Sprintf("firedrill broke after %s, and nothing was measured: %s", took, words.FirstLine(r.Broke))
	}
	parts := []string{fmt.Sprintf("%s in %s", verdict(r.Verdict), took)}
	for _, app := range r.Applications {
		if app.ExcessLoss() > 0 {
			parts = append(parts, fmt.Sprintf("%s LOST %s", app.Name, words.Count(app.Records.Lost, "record")))
		}
	}
	if ms := r.RecoveryTime(); ms > 0 {
		parts = append(parts, "recovered after "+seconds(ms))
	} else {
		parts = append(parts, "no recovery was observed")
	}
	switch {
	case !measuresLoss:
	case r.Loss == nil:
		parts = append(parts, "loss unknown")
	case r.Loss.Undecided():
		parts = append(parts, fmt.Sprintf("%d writes over %s lost, not evaluated because taking and verifying a backup took longer than the interval",
			r.Loss.LostWrites, seconds(r.Loss.LostMS)))
	case r.Loss.Exceeded():
		parts = append(parts, fmt.Sprintf("%d writes over %s lost, and the backup was %s old: MORE THAN THE EXPECTED %s",
			r.Loss.LostWrites, seconds(r.Loss.LostMS), seconds(r.Loss.AgeMS), seconds(r.Loss.BoundMS)))
	default:
		parts = append(parts, fmt.Sprintf("%d writes over %s lost (expected: at most %s)", r.Loss.LostWrites, seconds(r.Loss.LostMS), seconds(r.Loss.BoundMS)))
	}
	if len(r.Failed) > 0 {
		parts = append(parts, "did not pass: "+strings.Join(r.Failed, ", "))
	}
	if len(r.Unfit) > 0 {
		parts = append(parts, "excluded because timing is unreliable: "+strings.Join(r.Unfit, "; "))
	}
	return strings.Join(parts, "; ")
}

func verdict(v harness.Verdict) string {
	if v == harness.Held {
		return v.Word()
	}
	return strings.ToUpper(v.Word())
}

// summarizeRuns summarizes the finished runs in one line.
func summarizeRuns(r policy.Result) string {
	var recovered, lost int64
	counted := 0
	never := 0
	exceeded := 0
	other := 0
	for _, run := range r.Runs {
		if run.Loss != nil {
			lost = max(lost, run.Loss.LostMS)
			if run.Loss.Exceeded() {
				exceeded++
			}
		}
		if run.Broke != "" || run.Verdict != harness.Held {
			other++
		}
		if run.Counts() {
			counted++
			recovered = max(recovered, run.RecoveryTime())
			if run.Unrecovered > 0 {
				never++
			}
		}
	}
	text := fmt.Sprintf("%d of %d runs are usable", counted, len(r.Runs))
	if recovered > 0 {
		text += "; worst recovery " + seconds(recovered)
	}
	if rto := r.Policy.Targets.RTO; rto > 0 && recovered > 0 {
		text += fmt.Sprintf(" (RTO: %s)", rto.Words())
	}
	if never > 0 {
		text += fmt.Sprintf("; %d with no observed recovery", never)
	}
	if slices.ContainsFunc(r.Runs, func(run policy.Run) bool { return run.Loss != nil }) {
		text += fmt.Sprintf("; worst loss %s", seconds(lost))
	}
	if exceeded > 0 {
		text += fmt.Sprintf("; %d lost more than expected", exceeded)
	}
	if other > 0 {
		text += fmt.Sprintf("; %d did not pass", other)
	}
	return text
}

func seconds(ms int64) string { return words.Seconds(time.Duration(ms) * time.Millisecond) }
