package sections

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// luckHazards are the hazards with which a recovery holds only by luck, so the headline names them.
var luckHazards = []string{
	"backups-spread", "stopped-before-restore", "wiped-members-replaced", "backups-continue", "backup-job-remains", "bump-covers-interval",
	"kubernetes-files-restored",
}

// caveatsOf returns the sentences that qualify a passed result, each after a space.
func caveatsOf(r reports.Report) (text string) {
	for _, f := range r.Findings {
		if f.Verdict == harness.Violated && slices.Contains(luckHazards, f.Check) {
			label := " Hazard: "
			if f.Accepted {
				label = " Accepted hazard: "
			}
			text += label + f.Detail + "."
		}
	}
	if n := len(r.FailedChanges); n > 0 {
		text += fmt.Sprintf(" The runbook continued after %s.", words.Count(n, "failed change"))
	}
	return text
}

// Reservations returns one line with the caveats of a passed drill that its headline does not mention, or "".
func Reservations(result Result, r reports.Report) string {
	var hazards, accepted, parts []string
	for _, f := range r.Findings {
		if !isPresentWeakness(f) {
			continue
		}
		if f.Accepted {
			accepted = append(accepted, f.Check)
		} else {
			hazards = append(hazards, f.Check)
		}
	}
	add := func(applies bool, text string) {
		if applies {
			parts = append(parts, text)
		}
	}
	add(result.OtherEtcd != "", result.OtherEtcd)
	add(result.NeverRan != "", "never ran: "+words.Clip(result.NeverRan, maxScreenLacks))
	add(len(hazards) > 0, "hazards: "+strings.Join(hazards, ", "))
	add(len(accepted) > 0, "accepted hazards: "+strings.Join(accepted, ", "))
	if r.Complication != nil { // the headline then mentions only the complication
		add(len(r.FailedChanges) > 0, words.Count(len(r.FailedChanges), "failed change"))
	}
	ofDrill := drillNotes(r.Runbook)
	for i, note := range ofDrill {
		ofDrill[i] = words.Clip(note, maxScreenLacks)
	}
	ofRunbook := len(r.Runbook.Notes) - len(ofDrill)
	add(len(ofDrill) > 0, words.Count(len(ofDrill), "note")+" about the drill: "+strings.Join(ofDrill, ". "))
	add(ofRunbook > 0, words.Count(ofRunbook, "note")+" about the runbook")
	add(!Section{Sections: markdownDeviations(r.Runbook)}.Empty(), "parts of the Markdown runbook did not run as written")
	add(r.ForeignKeys != nil, "keys written by other applications were not checked")
	add(r.Schedule != nil && len(r.Schedule.Crashes) > 0, "etcd crashed")
	add(len(r.Unfit) > 0, "timing is unreliable")
	add(result.NotVaried != "", "not varied: "+result.NotVaried)
	return strings.Join(parts, "; ")
}

// maxFailedChanges is how many failed changes a screen lists.
const maxFailedChanges = 5

// failedChangesOf lists the modifying commands that failed in a passed drill. A failed drill shows the first of them in its
// header instead.
func failedChangesOf(r reports.Report, out Output) Section {
	s := Section{Title: "Failed changes"}
	if r.Verdict != harness.Held {
		return s
	}
	for i, c := range r.FailedChanges {
		if out == Screen && i == maxFailedChanges {
			s.List = append(s.List, fmt.Sprintf("and %d more%s", len(r.FailedChanges)-i, seeVerbose))
			break
		}
		o := Observation{Subject: where(c.Place, c.Step, r.WithHostNames(c.Host)), Quote: c.Command}.Shortened(reasonRoom)
		printed := strings.TrimPrefix(c.FirstError+" … "+c.Output, " … ")
		s.List = append(s.List, withColon(fmt.Sprintf("%s exited with status %d", o.Head(), c.ExitCode), printed))
	}
	return s
}

// scheduleLoss says how much the schedule of the user's backup job can lose, such as "7 days" or "1 h to 24 h".
func scheduleLoss(s reports.BackupSchedule) string {
	format := func(ms int64) string {
		return strings.Replace(words.Roughly(time.Duration(ms)*time.Millisecond), ".0 ", " ", 1)
	}
	low := format(s.Interval)
	high := format(s.RarestInterval)
	if low != high {
		return low + " to " + high
	}
	return format(s.Interval)
}

// scheduleFigures returns the loss that the job's schedule allows, if that is known.
func scheduleFigures(r reports.Report) []Figure {
	s := r.BackupSchedule
	if s == nil {
		return nil
	}
	if remains := finding(r, "backup-job-remains"); remains != nil && remains.Verdict == harness.Violated {
		return []Figure{{Name: "Schedule", Value: "none", Class: "none", Notes: []string{"until a host takes backups again, so all new writes can be lost"}}}
	}
	f := Figure{Name: "Schedule", Value: scheduleLoss(*s),
		Notes: []string{"of writes can be lost between two runs of the backup job (" + strings.Join(s.Lines, "; ") + ")"}}
	if s.RarestInterval > s.Interval {
		f.Notes = append(f.Notes, "the job's commands or hosts have different schedules")
	}
	return []Figure{f}
}
