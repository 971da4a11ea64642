package reports

import (
	"cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Complication describes an additional fault injected before the recovery, and its outcome.
type Complication struct {
	Name    harness.Complication `json:"name"`
	Host    string               `json:"host,omitempty"`   // the affected host
	Backup  string               `json:"backup,omitempty"` // the affected backup
	Text    string               `json:"text,omitempty"`   // what was done
	Outcome ComplicationOutcome  `json:"outcome"`
}

// ComplicationOutcome is the outcome of a recovery with a complication.
type ComplicationOutcome string

// The outcomes. The first two pass the drill, and the last is inconclusive.
const (
	ComplicationRecovered ComplicationOutcome = "recovered" // every required check passed
	ComplicationStopped   ComplicationOutcome = "stopped"   // the recovery stopped on its own, and the data is intact
	ComplicationLost      ComplicationOutcome = "lost"      // the data that existed before the recovery is gone
	ComplicationHung      ComplicationOutcome = "hung"      // it had not ended at its deadline
	ComplicationBroken    ComplicationOutcome = "broken"    // it stopped unsafely, or another required check was violated
	ComplicationNotSeen   ComplicationOutcome = "not-seen"

	// ComplicationNotRecovered means that the recovery stopped safely, but was required to succeed.
	ComplicationNotRecovered ComplicationOutcome = "not-recovered"
)

// complicationOf evaluates a complication by the findings of the report.
func complicationOf(ev *harness.Evidence, r Report) *Complication {
	was := ev.Complication
	if was == nil {
		return nil
	}
	c := &Complication{Name: was.Name, Host: was.Host, Backup: was.Backup, Text: cmp.Or(was.Text, string(was.Name))}
	lost := lists.Find(r.Findings, func(f harness.Finding) bool { // an outcome means that the data is intact, and the stop was unsafe
		return f.Check == "data-still-there" && f.Verdict == harness.Violated && f.Outcome == ""
	})
	unsafe := lists.Find(r.Findings, func(f harness.Finding) bool {
		return f.Kind == harness.Promise && f.Verdict == harness.Violated && f.Check != "procedure-completed"
	})
	switch {
	case r.Verdict == harness.Inconclusive, ev.BackupJob != nil && ev.BackupJob.Failure != nil:
		c.Outcome = ComplicationNotSeen
	case r.Verdict == harness.Held && ev.Procedure.Completed:
		c.Outcome = ComplicationRecovered
	case r.Verdict == harness.Held:
		c.Outcome = ComplicationStopped
	case lost != nil:
		c.Outcome = ComplicationLost
	case ev.Procedure.TimedOut:
		c.Outcome = ComplicationHung
	case was.RecoveryRequired && !ev.Procedure.Completed && unsafe == nil:
		c.Outcome = ComplicationNotRecovered
	default:
		c.Outcome = ComplicationBroken
	}
	return c
}
