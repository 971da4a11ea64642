package policy

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Phase is a part of backing up or recovering that is timed.
type Phase string

// The phases, in the order in which they occur. Snapshot to Upload are of the
// backup that was restored. Fetch, VerifyFetched and RestoreHost are of the
// slowest host; Ack and Redundancy count from the procedure's beginning, Outage
// from the strike.
const (
	Snapshot      Phase = "snapshot"       // etcdctl snapshot save, and the file pulled off its host
	VerifyTaken   Phase = "verify_taken"   // by the backup job
	Upload        Phase = "upload"         // into the store
	Fetch         Phase = "fetch"          // out of the store and onto the host
	VerifyFetched Phase = "verify_fetched" // before it is restored
	RestoreHost   Phase = "restore"        // etcdutl snapshot restore
	Ack           Phase = "first_ack"      // until the first acknowledged write of the recovered cluster
	Redundancy    Phase = "redundancy"     // until every member is healthy and equal
	Outage        Phase = "outage"         // gaps without an acknowledged write
)

// Phases lists all of them in order.
func Phases() []Phase {
	return []Phase{Snapshot, VerifyTaken, Upload, Fetch, VerifyFetched, RestoreHost, Ack, Redundancy, Outage}
}

// phaseNames is each phase in words.
var phaseNames = map[Phase]string{
	Snapshot:      "snapshot saved and pulled",
	VerifyTaken:   "verified when taken",
	Upload:        "uploaded",
	Fetch:         "fetched onto the hosts",
	VerifyFetched: "verified when fetched",
	RestoreHost:   "restored on a host",
	Ack:           "procedure → first write",
	Redundancy:    "procedure → full redundancy",
	Outage:        "outage, all gaps",
}

// Words returns the name of the phase for readers.
func (p Phase) Words() string { return cmp.Or(phaseNames[p], string(p)) }

// Run is one drill of a point, reduced to figures in whole milliseconds. A phase
// that did not occur or was not seen is absent.
type Run struct {
	Point
	Number    int             `json:"number"` // from 1, within its point
	Seed      int64           `json:"seed"`
	Started   time.Time       `json:"started"`
	Drill     string          `json:"drill,omitempty"`
	Directory string          `json:"directory,omitempty"` // of the evidence
	Took      int64           `json:"took_ms"`             // the whole drill
	Verdict   harness.Verdict `json:"verdict"`
	// Broke: the harness broke, so that nothing below was measured.
	Broke  string          `json:"broke,omitempty"`
	Failed []string        `json:"failed,omitempty"` // checks of promises that were not Held
	Unfit  []string        `json:"unfit,omitempty"`  // why figures are not to be counted
	Phases map[Phase]int64 `json:"phases_ms,omitempty"`

	EtcdArgs []string    `json:"etcd_args,omitempty"`       // server flags that members had, the sweep's and what the size asked for
	Backups  []Backup    `json:"backups,omitempty"`         // all that the job took or tried to take, in order; absent in runs of older versions too
	Hosts    []HostTimes `json:"hosts,omitempty"`           // what Fetch, VerifyFetched and RestoreHost are the slowest of; likewise
	Removed  int         `json:"backups_removed,omitempty"` // that the retention removed

	DatabaseBytes int64 `json:"database_bytes,omitempty"` // of the snapshot that was restored
	Keys          int64 `json:"keys,omitempty"`
	// Recovered is the time from the strike to the first acknowledged write of the
	// recovered cluster, which is compared with the RTO. Absent: never seen.
	Recovered int64 `json:"recovered_ms,omitempty"`
	// Unrecovered is for how long at least there was no service, which was not back when
	// watching ended. Absent: it was.
	Unrecovered int64 `json:"unrecovered_ms,omitempty"`
	Loss        *Loss `json:"loss,omitempty"` // absent: no consistent cut was found

	Applications []ApplicationOutage `json:"applications,omitempty"` // that cluster.yaml declares

	// Schedule is that of the user's backup job; nil: the drill saw none, or the run is of an older version.
	Schedule *reports.BackupSchedule `json:"backup_schedule,omitempty"`
	// UserJob is nil if firedrill took the backups, or the run is of an older version.
	UserJob *reports.UserJob `json:"user_job,omitempty"`

	Lines []LineTime `json:"lines,omitempty"` // of a runbook
	// Prepared is the drill's own time before a runbook began. Recovered, Unrecovered and Outage are without it.
	Prepared int64 `json:"prepared_ms,omitempty"`
	// Own is the drill's own time that these figures still include, such as the strike. It does not count against the RTO.
	Own int64 `json:"own_ms,omitempty"`
	// Delay is the time that a busy machine lost during the outage. Missing the RTO by no more than this is inconclusive.
	Delay int64 `json:"delay_ms,omitempty"`

	// Within is the procedure's deadline, and ProcedureTook is how long it ran. Both are absent in runs of older versions.
	Within        int64 `json:"within_ms,omitempty"`
	ProcedureTook int64 `json:"procedure_ms,omitempty"`
}

// Loss is what a run lost, beside what the policy says it may lose at most.
type Loss struct {
	AckedWrites int64 `json:"acked_writes"`
	LostWrites  int64 `json:"lost_writes"`
	LostMS      int64 `json:"lost_ms"` // from the first lost acknowledgement to the last
	// AgeMS is how old the newest backup that could be restored was at the strike,
	// from its beginning. It shows a job that stopped even where nobody wrote much.
	// Absent: no such backup was seen.
	AgeMS int64 `json:"backup_age_ms,omitempty"`
	// BoundMS is the largest expected loss, as check.LossWithinPolicy has it:
	// interval (compressed) + snapshot with its verification + upload of this very
	// run, and what strike and machine took besides.
	BoundMS int64 `json:"bound_ms"`
	// Verdict is what that check found, which knows when a figure above the bound
	// proves nothing: Violated is a violation, also if there are no targets. Absent: no
	// check judged it, and every loss above the bound is a violation.
	Verdict *harness.Verdict `json:"verdict,omitempty"`
}

// Exceeded reports whether more was lost than expected.
func (l Loss) Exceeded() bool {
	if l.Verdict != nil {
		return *l.Verdict == harness.Violated
	}
	return max(l.LostMS, l.AgeMS) > l.BoundMS
}

// Undecided reports whether the check came to no verdict because backups took longer than
// the interval.
func (l Loss) Undecided() bool { return l.Verdict != nil && *l.Verdict == harness.Inconclusive }

// Counts reports whether a run's figures are to be counted.
func (r Run) Counts() bool {
	return r.made() && len(r.Unfit) == 0 && r.Verdict != harness.Inconclusive
}

// NewRun reduces a drill's report to what a sweep counts. It took so long, from the
// first host to the last thing torn down. The backup that was restored is the one
// that was fetched last; of a drill that fetched none, nothing of backups is known.
func (p Plan) NewRun(point Point, number int, r reports.Report, took time.Duration) Run {
	run := Run{
		Point: point, Number: number, Seed: r.Seed, Started: r.Started, Drill: r.Drill, Directory: r.Directory,
		Took: took.Milliseconds(), Verdict: r.Verdict, Unfit: slices.Clone(r.Unfit), Phases: map[Phase]int64{},
		Recovered: r.Phases.Recovered, EtcdArgs: slices.Clone(r.EtcdArgs), Backups: backupsOf(r), Hosts: hostsOf(r),
		Schedule: r.BackupSchedule, UserJob: r.UserJob, Delay: r.Delay, Within: r.Procedure.Within,
	}
	if ended, ok := r.Moments[string(harness.ProcedureEnded)]; ok {
		run.ProcedureTook = ended - r.Moments[string(harness.ProcedureBegan)]
	}
	run.Removed = lists.Count(r.Backups, func(b reports.Backup) bool { return b.Removed > 0 })
	for _, f := range r.Findings {
		if f.Verdict != harness.Held && f.Kind != harness.Hazard {
			run.Failed = append(run.Failed, f.Check)
		}
	}
	for _, h := range run.Hosts {
		run.slower(Fetch, h.Fetch)
		run.slower(VerifyFetched, h.Verify)
		run.slower(RestoreHost, h.Restore)
	}
	run.note(Ack, r.Phases.FirstAck)
	run.note(Redundancy, r.Phases.Redundancy)
	switch {
	case r.OutageUnmeasured != "":
	case !r.OutageOpen:
		run.note(Outage, r.Phases.Outage)
	case run.Recovered == 0:
		run.Unrecovered = r.Phases.Outage
	}
	if r.Cluster != "" {
		run.noteRunbook(r)
		run.noteApplications(r)
	}
	run.Own = max(0, r.Phases.OutageOwn-run.Prepared)
	if restored := lists.Find(run.Backups, func(b Backup) bool { return b.Restored }); restored != nil {
		run.note(Snapshot, restored.Snapshot)
		run.note(VerifyTaken, restored.Verify)
		run.note(Upload, restored.Upload)
		run.DatabaseBytes = restored.Bytes
		run.Keys = restored.Keys
	}
	if r.Loss != nil {
		run.Loss = &Loss{AckedWrites: r.Loss.AckedWrites, LostWrites: r.Loss.LostWrites, LostMS: r.Loss.LostSpan}
		run.Loss.AgeMS = newestAge(r)
		run.Loss.BoundMS = r.Loss.Bound
		if run.Loss.BoundMS == 0 { // no check judged it
			run.Loss.BoundMS = p.Sweep.Scaled(p.Policy.Interval).Milliseconds() + slowest(r.Backups)
		}
		if f := lists.Find(r.Findings, func(f harness.Finding) bool { return f.Check == bounding }); f != nil {
			run.Loss.Verdict = &f.Verdict
		}
	}
	return run
}

// bounding is the name of check.LossWithinPolicy, which no report may import.
const bounding = "loss-within-policy"

// note keeps what occurred.
func (r *Run) note(phase Phase, ms int64) {
	if ms > 0 {
		r.Phases[phase] = ms
	}
}

// slower keeps the longest time of a phase.
func (r *Run) slower(phase Phase, ms int64) { r.note(phase, max(ms, r.Phases[phase])) }
