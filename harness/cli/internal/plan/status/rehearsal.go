package status

import (
	"cmp"
	"fmt"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

func (s *Status) rehearsalRequirement() *requirement {
	return &requirement{runs: s.newestFirst(s.plan.ownsRehearsal), assess: s.assessRehearsal}
}

// ownsRehearsal reports whether a run is a rehearsal of the plan's backups. If the plan names none, any may be.
func (p *Plan) ownsRehearsal(run *results.Run) bool {
	r := run.Rehearsal
	switch {
	case r == nil:
		return false
	case p.Backups.Path == "":
		return true
	case r.PlanInputs == nil:
		return p.Backups.matches("", r.Source.Location)
	}
	return r.PlanInputs.Subject == p.Backups.Subject && !p.isOfNeighbour(run)
}

// isOfNeighbour reports whether a rehearsal is of a plan in another directory, from which the same relative path leads to other
// backups. That is known for results that are still where the command stored them.
func (p *Plan) isOfNeighbour(run *results.Run) bool {
	if filepath.IsAbs(p.Backups.Subject) || planfile.IsRemote(p.Backups.Subject) || filepath.Base(run.Home) != results.DefaultDir {
		return false
	}
	workingDir := absolute(filepath.Dir(run.Home))
	planDir := absolute(filepath.Dir(p.Path))
	isInPlace := workingDir == absolute(".") || workingDir == planDir
	return isInPlace && filepath.Join(workingDir, run.Rehearsal.PlanInputs.Directory) != planDir
}

func (s *Status) rehearsalRow(q *requirement) Row {
	row := q.decision
	row.Name = results.RehearsalRow
	if s.plan.Backups.Path == "" && row.State != Failed {
		row.Detail = "no backup of this cluster is known; add `backups` to the plan"
	}
	return s.withAttempts(row, s.plan.Backups.Subject)
}

func (s *Status) assessRehearsal(run *results.Run) Row {
	r := run.Rehearsal
	today := s.plan.Rehearsal
	row := rowOf("", run)
	row.compare(option.Rehearse, s.plan.Salts, *cmp.Or(r.PlanInputs, &reports.PlanInputs{}), today.Inputs)
	if s.plan.Backups.Path == "" {
		row.Changes = append(row.Changes, planfile.Backups)
	}
	if r.Members > 0 && r.Members < today.Members {
		row.Changes = append(row.Changes, "members")
	}
	isSameEtcd := r.EtcdVersion == today.EtcdVersion || (today.IsBuiltIn && harness.MinorOf(r.EtcdVersion) == harness.MinorOf(today.EtcdVersion))
	if r.EtcdVersion != "" && today.EtcdVersion != "" && !isSameEtcd {
		row.Changes = append(row.Changes, "etcd-version")
	}
	if run.Absence == "" {
		row.applyRehearsalLimits(today.Limits)
	}

	if row.State == Passed {
		row.RecoveryTime = r.Phases.Recovered
		row.Detail = measured(row.RecoveryTime) + " for " + r.Source.Location
		if problem := cmp.Or(s.plan.otherCluster(r), s.repeatsOldBackup(r)); problem != "" {
			row.State = Failed
			row.Detail = problem
		}
	}
	row.applyChanges()

	// The backups are an input too, and change every day. So an older pass does not outweigh a failure with other flags.
	row.isCurrent = row.isCurrent || row.State == Failed || (row.State == Missing && row.stateOfRun() == Failed)
	return row
}

// rehearsalChecks are the checks of reports.RehearsalLimits, with their keys in a plan.
var rehearsalChecks = []struct{ check, key string }{
	{"young-enough", "max-age"},
	{"within-rto", "max-restore-time"},
	{"enough-keys", "min-keys"},
	{"revision-reached", ""},
	{"right-cluster", "expect-member"},
	{"keys-expected", "expect-key"},
	{"snapshot-whole", "skip-hash-check"},
}

// applyRehearsalLimits evaluates the checks whose result may differ with today's limits. If the rehearsal lacks the measurement for
// one, its key counts as changed.
func (r *Row) applyRehearsalLimits(today reports.RehearsalLimits) {
	rehearsal := r.run.Rehearsal
	had := *cmp.Or(rehearsal.Limits, &reports.RehearsalLimits{})
	findings := rehearsal.Findings
	for _, c := range rehearsalChecks {
		mayDiffer := had.Relaxes(today, c.check)
		if outcomeOf(findings, c.check) != harness.Held {
			mayDiffer = today.Relaxes(had, c.check)
		}
		if !mayDiffer {
			continue
		}

		verdict, detail := evaluateLimit(rehearsal, c.check, today)
		if verdict == harness.Inconclusive {
			r.Changes = append(r.Changes, c.key)
		} else {
			findings = withOutcome(findings, c.check, verdict, detail)
		}
	}
	if len(rehearsal.Findings) > 0 {
		r.judge(findings, false)
	}
}

// evaluateLimit compares a stored measurement with a limit.
func evaluateLimit(r *reports.Rehearsal, check string, limits reports.RehearsalLimits) (_ harness.Verdict, detail string) {
	age, hasAge := ageOfNewest(r)
	isUnlimited := check != "snapshot-whole" && !reports.RehearsalLimits{}.Relaxes(limits, check)
	switch {
	case isUnlimited:
		return harness.Held, ""
	case check == "young-enough" && hasAge:
		limit := duration(limits.MaxAge)
		return heldUnless(age > limit), fmt.Sprintf("the backup was %s old; the limit is %s", words.Roughly(age), exactly(limit))
	case check == "within-rto" && r.Phases.Recovered > 0:
		took := r.Phases.Recovered
		limit := limits.MaxRestoreTime
		return heldUnless(took > limit), fmt.Sprintf("it took %s; the limit is %s", measured(took), exactly(duration(limit)))
	case check == "enough-keys" && r.Keys != nil:
		return heldUnless(*r.Keys < limits.MinKeys), fmt.Sprintf("%s; the minimum is %d", words.Count(*r.Keys, "key"), limits.MinKeys)
	}
	return harness.Inconclusive, ""
}

// ageOfNewest returns the age of the newest backup, or of its content if that is older.
func ageOfNewest(r *reports.Rehearsal) (age time.Duration, ok bool) {
	age, ok = r.Age()
	isRandom := r.PlanInputs != nil && r.PlanInputs.Checksums["pick"] != ""
	if !ok || isRandom || age < -maxClockSkew {
		return 0, false
	}
	if r.Snapshot != nil && r.Snapshot.Renewed != nil {
		age = max(age, r.Started.Sub(*r.Snapshot.Renewed))
	}
	return age, true
}

// otherCluster says why a backup is known to be another cluster's, or returns "". One common member is enough, because hosts get
// replaced. A plan's expect-member takes the place of this comparison.
func (p *Plan) otherCluster(r *reports.Rehearsal) string {
	if p.IsImported && p.isExample() {
		return "the sample backup is not of your cluster"
	}
	if r.Snapshot == nil || len(r.Snapshot.TakenOf) == 0 || len(p.MemberNames) == 0 || p.Rehearsal.Limits.Member != "" {
		return ""
	}
	if overlap(r.Snapshot.TakenOf, p.MemberNames) {
		return ""
	}
	return fmt.Sprintf("another cluster's backup: it has %s, not %s", words.And(r.Snapshot.TakenOf), words.And(p.MemberNames))
}

// repeatsOldBackup returns a reason if an earlier rehearsal found the same file too old, and today's limit does not allow its age.
func (s *Status) repeatsOldBackup(r *reports.Rehearsal) string {
	for _, run := range s.stored.Runs {
		earlier := run.Rehearsal
		if earlier == r {
			break
		}
		if earlier == nil || !r.RepeatsOldBackup(*earlier) {
			continue
		}
		if taken := earlier.Source.Taken; taken == nil || exceeds(r.Started.Sub(*taken), duration(s.plan.Rehearsal.Limits.MaxAge)) {
			return "same SHA-256 as a backup that was too old"
		}
	}
	return ""
}
