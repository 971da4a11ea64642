package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

const planColumn = 22

// planUnits are the units of values that are plain numbers.
var planUnits = map[string]string{"sweep.value_sizes": " bytes"}

// SweepPlan returns the plan of a sweep: every value as it was read, and an estimate of the time.
func (s Style) SweepPlan(f policy.Forecast) string {
	var b strings.Builder
	s.planTitle(&b, "policy "+plainLine(f.Policy.Name))
	section := ""
	for _, key := range policy.Keys() {
		in, name, _ := strings.Cut(policy.Spelling(key), ".")
		if in != section {
			section = in
			b.WriteString("\n  " + s.paint(bold, section) + "\n")
		}
		value := f.Get(key)
		if strings.HasPrefix(name, "runbook.") || name == "preload-from" {
			if value != policy.Defaults().Get(key) {
				planLine(&b, name, strings.Join(strings.Fields(value), " "))
			}
			continue
		}
		if value == policy.Defaults().Get(key) && slices.Contains([]string{"", "0", "0s"}, value) {
			value = "not set"
		}
		if section == "sweep" { // only this section has lists
			value = strings.ReplaceAll(value, ",", ", ")
		}
		planLine(&b, name, value+planUnits[key])
	}
	b.WriteString("\n  " + s.paint(bold, "drills") + "\n")
	planLine(&b, "number", fmt.Sprintf("%d: %s for each of %s", f.Drills, words.Count(f.Sweep.Runs, "run"),
		words.Count(f.Drills/f.Sweep.Runs, "configuration")))
	for _, u := range f.Untried {
		planLine(&b, "omitted", u.String())
	}
	planLine(&b, "runtime", f.Runtime)
	if len(f.EtcdArgs) > 0 {
		planLine(&b, "etcd flags", strings.Join(f.EtcdArgs, " "))
	}
	if f.Disk > 0 {
		planLine(&b, "disk space", "about "+f.Disk.String())
	}
	interval := policy.Duration(f.Sweep.Scaled(f.Policy.Interval))
	planLine(&b, "interval", interval.Words()+" in the drills")
	waiting := "Each drill"
	if size := f.Sweep.LossSize(); size > 0 {
		waiting += " of up to " + size.String()
	}
	b.WriteString(s.hang("    time", planColumn,
		fmt.Sprintf("about %s. %s waits %s to %s for its backups; the rest is estimated from the database size, for a two-core machine",
			policy.Duration(f.Takes*1e6).Roughly(), waiting, interval.Words(), (2*interval).Words())))
	for _, w := range f.Warnings {
		b.WriteString("\n")
		b.WriteString(s.hang("  "+s.paint(yellow, "warning"), planColumn, w.Error()))
	}
	return b.String()
}

// DrillsPlan is the result of `run --dry-run`.
type DrillsPlan struct {
	Runtime string         `json:"runtime"`
	Drills  []PlannedDrill `json:"drills"`
	Skipped []string       `json:"skipped,omitempty"` // steps of the procedure that are left out
	Takes   int64          `json:"takes_ms"`          // an estimate
	More    string         `json:"more,omitempty"`    // describes the drills that follow, and that Drills and Takes lack

	RealHosts []reports.PlanPart `json:"real_hosts,omitempty"` // with --cluster

	reports.PlanReview // with --cluster

	Checks []reports.PlannedChecks `json:"checks,omitempty"`
}

// count returns the number of drills, including the second ones of --twice.
func (p DrillsPlan) count() int {
	return len(p.Drills) + lists.Count(p.Drills, func(d PlannedDrill) bool { return d.Twice })
}

// PlannedDrill is one drill that would be run.
type PlannedDrill struct {
	Scenario string `json:"scenario"`
	Members  int    `json:"members"`
	Seed     int64  `json:"seed"`
	Within   int64  `json:"within_ms"` // the procedure's deadline; 0 if there is no procedure
	// Victims are the hosts of --victim, with commas between them; absent: the scenario's own.
	Victims string `json:"victims,omitempty"`
	// Replacement is the value of --replacement, if any.
	Replacement string `json:"replacement,omitempty"`
	// Interrupt is where the recovery is interrupted; absent: nowhere.
	Interrupt string `json:"interrupt,omitempty"`
	// Complication is the additional fault, if any.
	Complication string `json:"complication,omitempty"`
	// Twice is true if the drill is repeated on the same hosts after it passes.
	Twice bool `json:"twice,omitempty"`
	// Title names the drill as its result will; "": the other fields name it.
	Title string `json:"-"`
	// Runbook is the name of the user's runbook, if any.
	Runbook string `json:"-"`
}

func (d PlannedDrill) title() string {
	if d.Title != "" {
		return d.Title
	}

	title := d.Scenario
	if d.Victims != "" {
		title += " of " + d.Victims
	}
	if d.Interrupt != "" {
		title += ", interrupted at " + d.Interrupt
	}
	if d.Complication != "" {
		title += " with " + d.Complication
	}
	return title
}

// planFold is how much of a plan is omitted to make room for its warnings. Each level includes the previous levels.
type planFold int

const (
	foldNothing planFold = iota
	foldChecks           // checks are counted, not listed
	foldItems            // a warning is one sentence, with the location of its first item
	foldSummary          // the summary is omitted
	foldRuntime          // the runtime and the time estimate are omitted
)

// DrillsPlan formats the drills, their checks and the warnings. With s.Brief, the hosts are only summarized, and a plan with
// warnings is shortened until it fits a screen.
func (s Style) DrillsPlan(p DrillsPlan) string {
	text := s.foldedPlan(p, foldNothing)
	if !s.Brief || len(p.Warnings) == 0 {
		return text
	}
	for fold := foldChecks; fold <= foldRuntime && s.rows(text) > maxPlanRows; fold++ {
		text = s.foldedPlan(p, fold)
	}
	return text
}

func (s Style) foldedPlan(p DrillsPlan, fold planFold) string {
	var b strings.Builder
	s.planTitle(&b, words.Count(p.count(), "drill"))
	if fold < foldRuntime {
		planLine(&b, "runtime", p.Runtime)
		planTime(&b, p.Takes)
	}
	if p.More != "" {
		s.planFact(&b, "more drills", p.More)
	}
	for _, step := range p.Skipped {
		planLine(&b, "skipped", step)
	}
	if fold < foldSummary {
		for _, fact := range p.Summary {
			s.planFact(&b, fact.Name, fact.Values...)
		}
	}
	s.planDrills(&b, p)
	if fold < foldChecks {
		s.planChecks(&b, p)
	} else if len(p.Checks) > 0 {
		planLine(&b, "checks", words.Count(len(p.Checks[0].Promises), "required check")+"; --verbose lists them")
	}
	if !s.Brief {
		s.planParts(&b, p.RealHosts)
	}
	if len(p.RealHosts) > 0 || len(p.Warnings) > 0 {
		s.planProblems(&b, p.PlanReview, fold, "host, file and line")
	}
	if p.Proposal != nil && p.Proposal.Command != "" { // on one line, so that it can be pasted
		b.WriteString("  proposed command:\n" + harness.Printable(p.Proposal.Command) + "\n")
	}
	return b.String()
}

// isCompact reports whether a plan has no headings, so that the warnings about the hosts fit on the screen.
func (s Style) isCompact(p DrillsPlan) bool {
	return s.Brief && len(p.Drills) == 1 && !p.Drills[0].Twice && len(p.RealHosts) > 0
}

func (s Style) planDrills(b *strings.Builder, p DrillsPlan) {
	t := sections.NumberTable("drills", "scenario", "members", "seed", "deadline")
	for _, d := range p.Drills {
		title := harness.Printable(d.title())
		deadline := sections.Limit(time.Duration(d.Within) * time.Millisecond)
		if s.isCompact(p) {
			planLine(b, "drill", fmt.Sprintf("%s, seed %d, deadline %s", title, d.Seed, deadline))
			return
		}
		t.AddRow(title, fmt.Sprint(d.Members), fmt.Sprint(d.Seed), deadline)
		if d.Twice {
			t.AddRow(title+sections.SecondTime, fmt.Sprint(d.Members), fmt.Sprint(d.Seed), deadline)
		}
	}
	b.WriteString("\n" + s.section(t, 2))
}

// RehearsalPlan is the result of `rehearse --dry-run`.
type RehearsalPlan struct {
	Location   string    `json:"location"`
	Snapshot   string    `json:"snapshot,omitempty"` // chosen below the location
	Taken      time.Time `json:"taken,omitzero"`     // when it was last changed
	Age        int64     `json:"age_ms,omitempty"`
	Bytes      int64     `json:"bytes,omitempty"`
	PassedOver []string  `json:"passed_over,omitempty"` // newer files that are not snapshots
	Deltas     int       `json:"deltas,omitempty"`      // of Gardener, which follow the snapshot
	Notes      []string  `json:"notes,omitempty"`       // how the snapshot was chosen
	Members    int       `json:"members"`
	Runtime    string    `json:"runtime"`
	Takes      int64     `json:"takes_ms"` // an estimate
}

// RehearsalPlan shows the snapshot that would be taken.
func (s Style) RehearsalPlan(p RehearsalPlan) string {
	var b strings.Builder
	s.planTitle(&b, "rehearse "+plainLine(p.Location))
	if p.Snapshot != "" {
		planLine(&b, "snapshot", p.Snapshot)
	}
	if !p.Taken.IsZero() {
		planLine(&b, "age", fmt.Sprintf("%s, last modified at %s", policy.Duration(p.Age*1e6).Roughly(), p.Taken.UTC().Format(time.RFC3339)))
	}
	if p.Bytes > 0 {
		planLine(&b, "size", words.Bytes(p.Bytes))
	}
	for _, name := range p.PassedOver {
		planLine(&b, "skipped", name)
	}
	if p.Deltas > 0 {
		planLine(&b, "deltas", words.Number(p.Deltas)+", verified but not applied")
	}
	for _, note := range p.Notes {
		planLine(&b, "note", note)
	}
	planLine(&b, "restored on", words.Count(p.Members, "member")+", runtime "+p.Runtime)
	planTime(&b, p.Takes)
	return b.String()
}

func (s Style) planTitle(b *strings.Builder, what string) {
	b.WriteString(s.paint(bold, what) + ": dry run; nothing was started\n")
}

func planTime(b *strings.Builder, ms int64) {
	planLine(b, "time", "about "+policy.Duration(ms*1e6).Roughly()+" on a two-core machine")
}

func planLine(b *strings.Builder, name, value string) {
	fmt.Fprintf(b, "    %-*s %s\n", planColumn-5, name, plainLine(value))
}

// plainLine returns text on one line, with hidden whitespace and control characters made visible.
func plainLine(text string) string {
	if strings.TrimSpace(text) != text || strings.ContainsAny(text, "\n\t") {
		text = strconv.Quote(text)
	}
	return harness.Printable(text)
}
