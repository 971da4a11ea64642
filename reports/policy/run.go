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

// The phases, in chronological order. Snapshot to Upload refer to the restored backup. Fetch, VerifyFetched and RestoreHost
// refer to the slowest host. Ack and Redundancy are measured from the start of the procedure, and Outage from the fault.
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

// Run is one drill of a configuration, reduced to measurements in whole milliseconds. A phase
// that did not occur or was not seen is absent.
type Run struct {
	Point
	Number    int             `json:"number"` // from 1, within its configuration
	Seed      int64           `json:"seed"`
	Started   time.Time       `json:"started"`
	Drill     string          `json:"drill,omitempty"`
	Directory string          `json:"directory,omitempty"` // of the evidence
	Took      int64           `json:"took_ms"`             // the whole drill
	Verdict   harness.Verdict `json:"verdict"`

	Applications []reports.ApplicationFigures `json:"applications,omitempty"` // declared in cluster.yaml

	// Broke is the internal error with which firedrill failed. If it is set, nothing below was measured.
	Broke  string          `json:"broke,omitempty"`
	Failed []string        `json:"failed,omitempty"` // the checks that did not pass, excluding hazards
	Unfit  []string        `json:"unfit,omitempty"`  // why the timings are unreliable
	Phases map[Phase]int64 `json:"phases_ms,omitempty"`

	EtcdArgs []string    `json:"etcd_args,omitempty"`       // the members' server flags, including any required by the database size
	Backups  []Backup    `json:"backups,omitempty"`         // all attempted backups, in order; absent in older runs
	Hosts    []HostTimes `json:"hosts,omitempty"`           // per-host timings; absent in older runs
	Removed  int         `json:"backups_removed,omitempty"` // backups removed by the retention policy

	DatabaseBytes int64 `json:"database_bytes,omitempty"` // of the snapshot that was restored
	Keys          int64 `json:"keys,omitempty"`
	// RecoveryMS stores the result of RecoveryTime. It is nil if that is not known.
	RecoveryMS *int64 `json:"recovery_time_ms,omitempty"`
	// Recovered is the time from the fault to the first acknowledged write of the recovered cluster. Absent: never seen.
	Recovered int64 `json:"recovered_ms,omitempty"`
	// Unrecovered is a lower bound of the downtime, if service was still down when monitoring ended. Otherwise it is 0.
	Unrecovered int64 `json:"unrecovered_ms,omitempty"`
	Loss        *Loss `json:"loss,omitempty"` // nil if the loss could not be determined

	// Schedule is that of the user's backup job; nil: the drill saw none, or the run is from an older version.
	Schedule *reports.BackupSchedule `json:"backup_schedule,omitempty"`
	// UserJob is nil if firedrill took the backups, or the run is from an older version.
	UserJob *reports.UserJob `json:"user_job,omitempty"`

	Lines []LineTime `json:"lines,omitempty"` // of a runbook
	// NetworkBytes is what all machines received while a runbook ran, or 0 if it was not measured.
	NetworkBytes int64 `json:"network_bytes,omitempty"`
	// Prepared is the harness overhead before a runbook began. Recovered, Unrecovered and Outage exclude it.
	Prepared int64 `json:"prepared_ms,omitempty"`
	// Own is the harness overhead that those times still include, such as fault injection. It does not count against the RTO.
	Own int64 `json:"own_ms,omitempty"`
	// Delay is reports.Report.Delay. Missing the RTO by no more than this is inconclusive.
	Delay *int64 `json:"delay_ms,omitempty"`

	// Within is the procedure's deadline, and ProcedureTook is how long it ran. Both are absent in runs of older versions.
	Within        int64 `json:"within_ms,omitempty"`
	ProcedureTook int64 `json:"procedure_ms,omitempty"`
}

// Loss is a run's data loss, with the maximum that the policy allows.
type Loss struct {
	AckedWrites int64 `json:"acked_writes"`
	LostWrites  int64 `json:"lost_writes"`
	LostMS      int64 `json:"lost_ms"` // from the first lost acknowledgement to the last
	// AgeMS is the age of the newest restorable backup at the time of the fault, measured from the backup's start. It reveals a
	// stalled backup job even if there were few writes. It is 0 if there was no such backup.
	AgeMS int64 `json:"backup_age_ms,omitempty"`
	// BoundMS is the maximum expected loss, as defined by check.LossWithinPolicy: the scaled interval, plus this run's
	// snapshot, verification and upload times, plus fault injection and machine delays.
	BoundMS int64 `json:"bound_ms"`
	// Verdict is the result of check.LossWithinPolicy, which can find an excess inconclusive. Violated fails the sweep even
	// without targets. If Verdict is nil, the check did not run, and any loss above BoundMS is a violation.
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

// Counts reports whether a run's measurements are to be counted.
func (r Run) Counts() bool {
	return r.made() && len(r.Unfit) == 0 && r.Verdict != harness.Inconclusive
}

// NewRun extracts a sweep's measurements from a drill's report. took is the duration of the whole drill, including setup and
// teardown. The last backup fetched is taken to be the restored one; if none was fetched, the backup phases are unknown.
func (p Plan) NewRun(point Point, number int, r reports.Report, took time.Duration) Run {
	run := Run{
		Point: point, Number: number, Seed: r.Seed, Started: r.Started, Drill: r.Drill, Directory: r.Directory,
		Took: took.Milliseconds(), Verdict: r.Verdict, Unfit: slices.Clone(r.Unfit), Phases: map[Phase]int64{},
		Recovered: r.Phases.Recovered, EtcdArgs: slices.Clone(r.EtcdArgs), Backups: backupsOf(r), Hosts: hostsOf(r),
		Schedule: r.BackupSchedule, UserJob: r.UserJob, Delay: r.Delay, Within: r.Procedure.Within, Applications: r.ApplicationFigures(),
	}
	if ended, ok := r.Moments[string(harness.ProcedureEnded)]; ok {
		run.ProcedureTook = ended - r.Moments[string(harness.ProcedureBegan)]
	}
	run.Removed = lists.Count(r.Backups, func(b reports.Backup) bool { return b.Removed > 0 })
	for _, f := range r.Findings {
		if f.Verdict != harness.Held && !f.Kind.IsRisk() {
			run.Failed = append(run.Failed, f.Check)
		}
	}
	for _, h := range run.Hosts {
		run.noteSlowest(Fetch, h.Fetch)
		run.noteSlowest(VerifyFetched, h.Verify)
		run.noteSlowest(RestoreHost, h.Restore)
	}
	recovery, _ := r.RecoveryTime()
	run.RecoveryMS = &recovery
	run.note(Ack, r.Phases.FirstAck)
	run.note(Redundancy, r.Phases.Redundancy)
	switch {
	case r.OutageUnmeasured != "":
	case !r.OutageOpen:
		run.note(Outage, r.Phases.Outage)
	default:
		run.Unrecovered = r.Phases.Outage
	}
	if r.Cluster != "" {
		run.noteRunbook(r)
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
		if run.Loss.BoundMS == 0 { // no check evaluated it
			run.Loss.BoundMS = p.Sweep.Scaled(p.Policy.Interval).Milliseconds() + slowest(r.Backups)
		}
		if f := lists.Find(r.Findings, func(f harness.Finding) bool { return f.Check == lossCheckName }); f != nil {
			run.Loss.Verdict = &f.Verdict
		}
	}
	return run
}

// lossCheckName is the name of check.LossWithinPolicy. The reports packages must not import package check.
const lossCheckName = "loss-within-policy"

// note records the duration of a phase, if it is positive.
func (r *Run) note(phase Phase, ms int64) {
	if ms > 0 {
		r.Phases[phase] = ms
	}
}

// noteSlowest keeps the longest time of a phase.
func (r *Run) noteSlowest(phase Phase, ms int64) { r.note(phase, max(ms, r.Phases[phase])) }
