package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Interruption describes a recovery that was interrupted once and rerun from the beginning, and its outcome.
type Interruption struct {
	Step    int                 `json:"step"`
	Name    string              `json:"name,omitempty"`     // the name of the step or runbook command
	After   int64               `json:"after_ms,omitempty"` // time from the step's start to the interruption; 0 if the step finished
	Power   bool                `json:"power,omitempty"`    // the hosts that it worked on lost their power, and came back
	At      int64               `json:"at_ms,omitempty"`    // 0 if the recovery ended before the interruption
	Outcome InterruptionOutcome `json:"outcome"`
	Detail  string              `json:"detail,omitempty"` // why the second run did not recover the cluster
	Data    string              `json:"data,omitempty"`   // where the original data is, or why that is unknown
}

// InterruptionOutcome is the outcome of an interrupted recovery.
type InterruptionOutcome string

// The outcomes, the worst last.
const (
	NotSeen        InterruptionOutcome = "not-seen"
	Converges      InterruptionOutcome = "converges"        // every required check passed
	NoDataYet      InterruptionOutcome = "no-data-yet"      // the second run failed, but no cluster had data yet
	DataStillThere InterruptionOutcome = "data-still-there" // the recovery has to be done in another way
	WritesLost     InterruptionOutcome = harness.WritesLost
	DataLost       InterruptionOutcome = "lost"
)

var outcomes = []InterruptionOutcome{NotSeen, Converges, NoDataYet, DataStillThere, WritesLost, DataLost}

// interruptionOf evaluates an interruption by the findings of the report.
func interruptionOf(ev *harness.Evidence, r Report) *Interruption {
	was := ev.Interruption
	if was == nil {
		return nil
	}
	i := &Interruption{Step: was.Step, Name: was.Name, After: wholeMS(was.After), Power: was.Power, At: wholeMS(was.At), Outcome: NotSeen}
	if f := lists.Find(r.Findings, unmetPremise); f != nil {
		i.Detail = f.Detail
		return i
	}
	switch {
	case was.At == 0:
		i.Detail = cmp.Or(r.Procedure.Detail, "the recovery ended before the interruption")
		return i
	case was.Late:
		i.Detail = "the step had ended before it could be stopped"
		return i
	case r.Verdict == harness.Held:
		i.Outcome = Converges
		return i
	}
	if began, ok := ev.At(harness.TrafficBegan); !ok || began > was.At {
		i.Outcome = NoDataYet
	}
	var why string
	for _, f := range r.Findings {
		switch {
		case f.Outcome == harness.WritesLost:
			i.Outcome = WritesLost
			i.Data = f.Detail
			why = "the cluster is running, but has lost acknowledged writes"
		case f.Check == "data-still-there":
			i.Outcome = map[harness.Verdict]InterruptionOutcome{harness.Held: DataStillThere, harness.Violated: DataLost, harness.Inconclusive: NotSeen}[f.Verdict]
			i.Data = f.Detail
		case f.Kind == harness.Promise && f.Verdict == r.Verdict && why == "":
			why = f.Detail
		}
	}
	if r.Verdict == harness.Inconclusive { // the second run may have succeeded
		i.Outcome = NotSeen
	}
	i.Detail = words.FirstLine(cmp.Or(secondRun(ev, r.Procedure.Detail), why)) // the other lines describe earlier events
	i.Detail = logged.ReplaceAllString(i.Detail, "$1")
	return i
}

// logged matches a JSON log line from etcd's tools and captures its message. The timestamp is dropped so that equal reasons
// compare equal.
var logged = lazyregexp.New(`\{"level":.*?"msg":"([^"]*)".*\}`)

// secondRun returns why a procedure ended. A step of the second run gets the number and the name that it has in the procedure.
func secondRun(ev *harness.Evidence, detail string) string {
	if len(ev.Steps) == 0 {
		return detail
	}
	last := ev.Steps[len(ev.Steps)-1]
	original, repeated := ev.Interruption.Original(last)
	if !repeated {
		return detail
	}
	return strings.Replace(detail, last.Title(), "in the second run "+original.Title(), 1)
}

// Interrupted summarizes the interrupted drills of one procedure.
type Interrupted struct {
	Scenario string            `json:"scenario"`
	Runbook  string            `json:"runbook,omitempty"` // absent: the documented procedure
	Runtime  string            `json:"runtime"`
	Etcd     string            `json:"etcd_version"`
	Drills   int               `json:"drills"`
	Steps    []InterruptedStep `json:"steps"` // in order
}

// InterruptedStep has the outcomes of interrupting one step. An outcome is empty if it was not tested, or if the step has no
// host or no command that could be stopped.
type InterruptedStep struct {
	Step        int                 `json:"step"`
	Name        string              `json:"name"`
	After       InterruptionOutcome `json:"after,omitempty"`        // the procedure is stopped after the step
	Power       InterruptionOutcome `json:"power,omitempty"`        // and the step's hosts lose their power
	Middle      InterruptionOutcome `json:"middle,omitempty"`       // the procedure is stopped while the step runs
	MiddlePower InterruptionOutcome `json:"middle_power,omitempty"` // and the step's hosts lose their power
	Why         []string            `json:"why,omitempty"`          // the reasons why second runs failed
}

func (s InterruptedStep) named() string { return fmt.Sprintf("%d (%s)", s.Step, s.Name) }

// Outcomes returns the outcomes in the order of the fields.
func (s InterruptedStep) Outcomes() []InterruptionOutcome {
	return []InterruptionOutcome{s.After, s.Power, s.Middle, s.MiddlePower}
}

// CountInterrupted puts the interrupted drills of each procedure together. Of several drills with the same interruption the
// worst outcome counts. Other drills are left out.
func CountInterrupted(drills []Report) (all []Interrupted) {
	var seen, unseen []Report
	for _, r := range drills {
		switch {
		case r.Interruption == nil:
		case r.Interruption.Outcome == NotSeen:
			unseen = append(unseen, r)
		default:
			seen = append(seen, r)
		}
	}
	for _, r := range append(seen, unseen...) {
		of := Interrupted{Scenario: r.Scenario, Runtime: r.Runtime, Etcd: r.EtcdVersion}
		for _, s := range r.Steps {
			of.Runbook = cmp.Or(of.Runbook, s.By)
		}
		at := slices.IndexFunc(all, func(i Interrupted) bool {
			return i.Scenario == of.Scenario && i.Runbook == of.Runbook && i.Runtime == of.Runtime && (i.Etcd == of.Etcd || i.Etcd == "" || of.Etcd == "")
		})
		if at < 0 {
			at = len(all)
			all = append(all, of)
		}
		all[at].Etcd = cmp.Or(all[at].Etcd, of.Etcd) // a cluster that never served did not say its version
		all[at].add(*r.Interruption)
	}
	return all
}

func (all *Interrupted) add(i Interruption) {
	all.Drills++
	at, there := slices.BinarySearchFunc(all.Steps, i.Step, func(s InterruptedStep, step int) int { return s.Step - step })
	if !there {
		all.Steps = slices.Insert(all.Steps, at, InterruptedStep{Step: i.Step})
	}
	s := &all.Steps[at]
	s.Name = cmp.Or(s.Name, i.Name)
	cell := &s.After
	switch {
	case i.After > 0 && i.Power:
		cell = &s.MiddlePower
	case i.After > 0:
		cell = &s.Middle
	case i.Power:
		cell = &s.Power
	}
	if slices.Index(outcomes, i.Outcome) >= slices.Index(outcomes, *cell) {
		*cell = i.Outcome
	}
	if i.Outcome == NotSeen && *cell != NotSeen {
		return // another drill determined the outcome
	}
	why := i.Detail
	if i.Outcome == DataLost || i.Outcome == NotSeen {
		why = strings.Trim(i.Detail+"; "+i.Data, "; ")
	}
	why = incidental.ReplaceAllString(why, "$1")
	if why != "" && !slices.Contains(s.Why, why) {
		s.Why = append(s.Why, why)
	}
}

// incidental is what differs between drills that fail for the same reason.
var incidental = lazyregexp.New(`, after \d+ attempts?|(wget: )Get "[^"]*": dial tcp \S+ `)

// NoReturn says in words where the point of no return lies.
func (all Interrupted) NoReturn() string {
	first := func(o InterruptionOutcome) string {
		if s := lists.Find(all.Steps, func(s InterruptedStep) bool { return slices.Contains(s.Outcomes(), o) }); s != nil {
			return s.named()
		}
		return ""
	}
	switch {
	case first(DataLost) != "":
		return "The point of no return is step " + first(DataLost) + ". After an interruption there and a second run, the data was lost."
	case first(WritesLost) != "":
		return "The point of no return is step " + first(WritesLost) + ". " +
			"After an interruption there and a second run, acknowledged writes were lost. The backup or the survivors' data still existed."
	case first(NotSeen) != "":
		return "No point of no return was found, but some outcomes are unknown."
	case first(DataStillThere) != "":
		return "No point of no return was found. A second run first fails after step " + first(DataStillThere) + ", but the data survived every interruption."
	case first(NoDataYet) != "":
		return "Nothing can be lost, because the cluster has no data yet. A second run first fails after step " + first(NoDataYet) + "."
	}
	return "No point of no return was found. A second run recovered from every interruption."
}
