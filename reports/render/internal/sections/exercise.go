package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// exercise is one entry in the audit record: a drill, game day, rehearsal or sweep. An empty field was not recorded.
type exercise struct {
	ID         string // the HTML anchor
	Document   string // the ID of its document
	Source     document.Document
	Kind       string
	Subject    string          // the drill's title, the snapshot or the policy
	Drill      *identity.Drill // nil: it is neither a drill nor a game day
	Reference  string          // ID of the drill or rehearsal
	Started    time.Time
	Verdict    harness.Verdict
	Operator   string
	Followed   string // document, runbook or program
	Failure    string // the simulated failure
	Backup     fetchedBackup
	RTO, RPO   objective
	Figures    []reports.ApplicationFigures
	Checks     string
	Where      string // versions and runtime
	Evidence   string
	Conditions []Fact // under which the measurements were taken
	Findings   []harness.Finding
	Strict     bool     // hazards count as required checks, unless they are accepted
	Notes      []string // caveats of the measurements
	Why        string   // the finding that decided
	Closed     string   // why a failure no longer counts; "" if it is open

	IsOutsidePlan bool // there is a plan, and its status does not depend on this exercise
}

func (e exercise) isOpen() bool { return e.Verdict != harness.Held && e.Closed == "" }

func (e exercise) isPassedDrill() bool {
	return e.Kind == kindDrill && e.Verdict == harness.Held
}

// Unheld returns the findings that did not pass. Hazards are among them, because an auditor wants to know them.
// After a violation, the checks that could not be evaluated share one entry.
func (e exercise) Unheld() (unheld []Finding) {
	var unjudged []string
	for _, k := range findingKinds {
		for _, f := range e.Findings {
			if f.Kind != k.kind || f.Verdict == harness.Held {
				continue
			}
			if f.Verdict == harness.Inconclusive && e.Verdict == harness.Violated {
				unjudged = append(unjudged, f.Check)
				continue
			}
			f.Detail = words.FirstLine(f.Detail)
			unheld = append(unheld, findingOf(f, e.Strict))
		}
	}
	if len(unjudged) > 0 {
		unheld = append(unheld, Finding{Word: "not evaluated", Check: words.Count(len(unjudged), "check"), Detail: strings.Join(unjudged, ", ")})
	}
	return unheld
}

// fetchedBackup is the backup that an exercise was to restore.
type fetchedBackup struct {
	Name, Taken, Revision, Checksum, Content string

	Alone bool // Name does not refer to a single backup, so the other fields are hidden
}

// objective is a recovery time or a recovery point, with its target.
type objective struct{ Reached, Wanted string }

// Facts are all that a record says of an exercise, in the same order for each.
func (e exercise) Facts() []Fact {
	facts := []Fact{
		{"Operator", e.Operator}, {"Procedure", e.Followed}, {"Failure simulated", e.Failure}, {"Checks", e.Checks},
		{"Recovery time", e.RTO.Reached}, {"RTO", e.RTO.Wanted}, {"Recovery point", e.RPO.Reached}, {"RPO", e.RPO.Wanted},
		{"Environment", e.Where}, {"Evidence", e.Evidence}, {"Backup fetched", e.Backup.Name},
	}
	if !e.Backup.Alone {
		facts = append(facts, Fact{"Backup date", e.Backup.Taken}, Fact{"Revision", e.Backup.Revision}, Fact{"Content", e.Backup.Content}, Fact{"SHA-256", e.Backup.Checksum})
	}
	if len(e.Figures) > 0 {
		facts = slices.Insert(facts, 0, Fact{"Applications", ApplicationsLine(e.Figures)})
	}
	facts = append(facts, e.Conditions...)
	for i := range facts {
		facts[i].Value = cmp.Or(facts[i].Value, notRecorded)
	}
	return facts
}

// Day returns the start date.
func (e exercise) Day() string { return recordedTime(e.Started, time.DateOnly) }

// Time returns the start date and time.
func (e exercise) Time() string { return recordedTime(e.Started, minutes) }

const minutes = "2006-01-02 15:04 UTC"

func recordedTime(t time.Time, layout string) string {
	if t.IsZero() {
		return notRecorded
	}
	return t.UTC().Format(layout)
}

const (
	kindRehearsal = "Restore test"
	kindDrill     = "Recovery drill"
	kindGameDay   = "Game day"
	kindSweep     = "Policy measurement"
)

func rehearsalExercise(r reports.Rehearsal) exercise {
	e := exercise{
		Kind: kindRehearsal, Subject: r.Source.Location, Reference: r.ID, Started: r.Started, Verdict: r.Verdict,
		Followed: "firedrill rehearse: etcdutl snapshot restore on every member", Failure: "loss of all members: the backup is restored into a new cluster",
		Backup: fetchedBackup{Name: snapshotName(r), Checksum: r.Source.SHA256},
		Checks: checksHeld(r.Findings, false), Findings: r.Findings, Notes: r.Notes, Why: decisive(r.Verdict, r.Findings, false),
		Where: ranIn(r.Firedrill, r.EtcdVersion, r.Runtime, r.Members),
		RTO:   objective{Reached: "not measured"}, RPO: objective{Reached: "not measured"},
	}
	age, dated := r.Age()
	if dated {
		e.Backup.Taken = "last modified " + recordedTime(*r.Source.Taken, minutes)
	}
	if r.Phases.Recovered > 0 { // a backup's age is a recovery point only if it can be restored
		e.RTO.Reached = human(r.Phases.Recovered)
		e.RPO.Reached = ""
		switch {
		case r.Snapshot != nil && r.Snapshot.Renewed != nil:
			e.RPO.Reached = "content last changed " + aged(r.Started.Sub(*r.Snapshot.Renewed), "earlier")
		case dated:
			e.RPO.Reached = "backup modified " + aged(age, "earlier")
		}
	}
	if r.Snapshot != nil {
		e.Backup.Revision = fmt.Sprint(r.Snapshot.Revision)
	}
	if r.Source.Bytes > 0 {
		e.Backup.Content = sizeCell(r.Source.Bytes)
		if r.Keys != nil {
			e.Backup.Content += ", " + words.Count(*r.Keys, "key")
		}
	}
	for _, f := range r.Findings {
		switch f.Check {
		case "within-rto":
			e.RTO.Wanted = f.Verdict.Word() + ": " + f.Detail
		case "young-enough":
			e.RPO.Wanted = f.Verdict.Word() + ": " + f.Detail
		}
	}
	return e
}

func drillExercise(r reports.Report, written string) exercise {
	r = withUserNames(r)
	e := exercise{
		Kind: kindDrill, Drill: new(identity.Of(r)), Reference: r.Drill, Started: r.Started, Verdict: r.Verdict,
		Followed: written, Failure: strings.Join(faultsOf(r), "; "), Backup: drilledBackup(r), Figures: r.ApplicationFigures(),
		RTO: objective{Reached: timeReached(r)}, RPO: objective{Reached: pointReached(r.Loss)},
		Checks: checksHeld(r.Findings, r.Strict), Findings: r.Findings, Strict: r.Strict, Why: reasonOf(r),
		Where: ranIn(r.Firedrill, r.Etcd(), r.Runtime, len(r.MembersBefore)), Evidence: r.Directory,
	}
	e.RTO.Wanted = timeWanted(r)
	if r.Cluster != "" {
		e.Where = "cluster: " + r.Cluster + "; " + e.Where
	}
	if (Outcome{Report: r}).stoppedSafely() {
		e.RTO.Reached = "not recovered: the procedure stopped safely"
		e.RPO.Reached = "not reached: the recovery stopped"
	}
	if s := r.BackupSchedule; s != nil {
		e.RPO.Reached += "; the backup schedule can lose " + scheduleLoss(*s)
	}

	e.Notes = drillNotes(r.Runbook)
	for _, assumed := range r.Assumed {
		e.Notes = append(e.Notes, "assumed: "+assumed)
	}
	for _, why := range r.Unfit {
		e.Notes = append(e.Notes, "timing is unreliable: "+why)
	}
	if r.Loss != nil && r.Loss.Bound > 0 {
		e.RPO.Wanted = notRecorded + "; under the backup policy, up to " + human(r.Loss.Bound) + " may be lost"
	}
	if b := r.Batch; b != nil && b.RPO > 0 {
		e.RPO.Wanted = objectiveWords(b.RPO) + "; evaluated only in a policy measurement, not in a drill"
	}
	if b := r.Batch; b != nil && b.RunbookSHA256 != "" {
		e.Conditions = append(e.Conditions, Fact{"Runbook " + checksumKind(b.RunbookSHA256), b.RunbookSHA256})
	}
	if r.Inputs != nil && r.Inputs.OwnSnapshot {
		e.Conditions = append(e.Conditions, Fact{"Data", "a backup that the operator supplied"})
	}
	if c := r.Cause; c != nil {
		e.Why = strings.TrimSpace(leadOf(r) + fullStop(c.Text) + " " + c.Remedy)
	}
	if g := r.GameDay; g != nil {
		e.Kind = kindGameDay
		e.Followed = "manual recovery"
		if written != "" {
			e.Followed += "; the scenario is based on " + written
		}
		names := lists.Map(g.Shells, func(s reports.Shell) string { return s.Name })
		slices.Sort(names)
		e.Operator = strings.Join(slices.Compact(names), ", ")
		return e
	}
	if e.Drill.Runbook != "" {
		e.Followed = "runbook " + e.Drill.Runbook
	}
	if e.Drill.Skipped != "" {
		e.Followed = cmp.Or(written, "the documented procedure") + ", skipping: " + e.Drill.Skipped
	}
	if c := r.Complication; c != nil {
		e.Notes = append(e.Notes, complicationHeadline(*c))
	}
	return e
}

func objectiveWords(ms int64) string {
	return policy.Duration(time.Duration(ms) * time.Millisecond).Words()
}

const outageCheck = "outage-within-limit"

// timeWanted returns the limit of a drill's outage, and its result.
func timeWanted(r reports.Report) string {
	if f := finding(r, outageCheck); f != nil {
		limit := objectiveWords(r.RTO)
		result := [...]string{harness.Held: "met", harness.Violated: "missed", harness.Inconclusive: "not evaluated"}[f.Verdict]
		return "at most " + limit + " without service: " + result
	}
	if r.Complication != nil && r.Procedure.Outcome != "completed" && r.Complication.Outcome != reports.ComplicationNotRecovered {
		return "not evaluated, because a procedure is allowed to stop at a complication"
	}
	if r.Procedure.Within > 0 {
		return "not set; the procedure had to finish within " + span(time.Duration(r.Procedure.Within)*time.Millisecond)
	}
	return ""
}

// drilledBackup is the last backup that a recovery fetched.
func drilledBackup(r reports.Report) fetchedBackup {
	if len(r.Fetches) == 0 {
		if len(r.Moments) == 0 { // of an older version
			return fetchedBackup{}
		}
		_, restored := r.Moments[string(harness.Restored)]
		mayHaveTried := r.Loss == nil && (finding(r, "cut-at-snapshot") != nil || r.Complication != nil)
		wentBack := r.Loss != nil && r.Loss.Cut > 0
		if r.Cluster != "" && (restored || mayHaveTried || wentBack) { // a runbook in system containers copies the files itself
			return fetchedBackup{Name: "not observed", Alone: true}
		}
		return fetchedBackup{Name: "none", Alone: true}
	}
	last := r.Fetches[len(r.Fetches)-1]
	b := fetchedBackup{Name: last.Backup, Content: sizeCell(last.Bytes)}
	taken := lists.Find(r.Backups, func(b reports.Backup) bool { return b.Name == last.Backup })
	if taken == nil {
		return b
	}
	if taken.Revision > 0 {
		b.Revision = fmt.Sprint(taken.Revision)
	}
	if struck, ok := r.Moments[string(harness.Struck)]; ok {
		b.Taken = human(max(struck-taken.At, 0)) + " before the failure"
		if taken.At > struck {
			b.Taken = human(taken.At-struck) + " after the failure"
		}
	}
	return b
}

func timeReached(r reports.Report) string {
	_, struck := r.Moments[string(harness.Struck)]
	switch ms, ok := r.RecoveryTime(); {
	case r.OutageOpen:
		return "service was down at the end"
	case r.OutageUnmeasured != "":
		return "not measured: " + r.OutageUnmeasured
	case ms > 0 && len(r.Unfit) > 0:
		return human(ms) + ", unreliable"
	case ms > 0, !ok && (struck || len(r.Gaps) > 0):
		return recoveryTimeOf(r).Value
	case struck:
		return "service was not interrupted"
	}
	return ""
}

func pointReached(l *reports.Loss) string {
	switch {
	case l == nil:
		return "not measured"
	case l.LostWrites == 0:
		return "none of the drill's own writes lost"
	case l.BackTo > 0:
		return human(l.BackTo) + " before the failure, " + ownWrites(l.LostWrites) + " lost"
	}
	return ownWrites(l.LostWrites) + " lost"
}

// sweepFailure names what a sweep's procedures and its runbook recover from.
func sweepFailure(s policy.Sweep) string {
	const ofProcedures = "loss of members"
	switch {
	case s.Runbook.File == "":
		return ofProcedures
	case len(s.Procedures) == 0:
		return disasterOf(s.Runbook)
	}
	return ofProcedures + "; " + disasterOf(s.Runbook) + " for the runbook"
}

func sweepExercise(r policy.Result) exercise {
	const noTarget = "not set in the policy"
	e := exercise{
		RTO: objective{restoreAnswer(r), noTarget}, RPO: objective{words.Capital(lossAnswer(r)), noTarget},
		Kind: kindSweep, Figures: r.Applications, Subject: r.Policy.Name, Started: r.Started, Verdict: r.Verdict(),
		Followed: strings.Join(r.Sweep.Recoveries(), ", "), Failure: sweepFailure(r.Sweep),
		Backup: fetchedBackup{Name: "the newest backup in each drill, taken according to the policy", Alone: true}, Notes: r.Notes(),
		Where: ranIn(r.Firedrill, r.Etcd, r.Runtime, r.Sweep.Members...),
	}
	for _, condition := range sweepConditions(r) {
		e.Conditions = append(e.Conditions, Fact{words.Capital(condition.Name), condition.Value})
	}
	if m := r.VersionMismatch; m != nil {
		e.Notes = append(e.Notes, m.String())
	}
	held := lists.Count(r.Runs, func(run policy.Run) bool { return run.Broke == "" && run.Verdict == harness.Held })
	e.Checks = fmt.Sprintf("%d of %s passed", held, words.Count(r.Planned, "drill"))
	for _, t := range r.Targets {
		worst, computed := "not measured", ""
		if !Unseen(t) {
			worst = longDuration(t.Worst)
			computed = ", computed"
		}
		switch t.Target {
		case policy.TargetRTO:
			e.RTO.Wanted = objectiveWords(t.Wanted)
			if ms := worstRecoveryTime(r); ms > 0 {
				e.RTO.Reached = longDuration(ms) + ", for " + rangeOf(r.Sweep.Sizes, policy.Size.String) + " of data"
			}
		case policy.TargetRPO:
			e.RPO = objective{worst + computed, objectiveWords(t.Wanted)}
		}
		e.Findings = append(e.Findings, harness.Finding{Check: t.Title(), Kind: harness.Promise, Verdict: t.Verdict, Detail: t.Detail})
	}
	e.Why = decisive(r.Verdict(), e.Findings, false)
	return e
}

// ranIn describes the environment of an exercise. A policy is measured on clusters of several sizes.
func ranIn(version, etcd, runtime string, members ...int) string {
	sizes := notRecorded
	if members[0] > 0 {
		sizes = strings.Join(lists.Map(members, strconv.Itoa), ", ")
	}
	return fmt.Sprintf("etcd %s; members: %s; runtime: %s; firedrill %s", cmp.Or(etcd, notRecorded), sizes, cmp.Or(runtime, notRecorded), cmp.Or(version, notRecorded))
}

// checksHeld counts the required checks that passed.
func checksHeld(findings []harness.Finding, strict bool) string {
	promises := lists.Filter(findings, func(f harness.Finding) bool { return f.CountsAsPromise(strict) })
	if len(promises) == 0 {
		return ""
	}
	held := lists.Count(promises, func(f harness.Finding) bool { return f.Verdict == harness.Held })
	return fmt.Sprintf("%d of %d passed", held, len(promises))
}
