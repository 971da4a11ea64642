package policy

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// SchemaVersion is the value of Result.Schema. It is raised when a reader of the
// old form would misread the new one.
const SchemaVersion = 1

// Result is the outcome of a sweep. Its JSON form is sweep.json, documented in this package's schema.json.
type Result struct {
	Schema    int             `json:"schema"`
	Kind      string          `json:"kind"` // Kind, so that files can be told apart
	Firedrill string          `json:"firedrill_version"`
	Started   time.Time       `json:"started"`
	Finished  bool            `json:"finished"` // every run of every configuration was made
	Planned   int             `json:"planned_runs"`
	Runtime   string          `json:"runtime"`
	Etcd      string          `json:"etcd_version"`
	Machine   reports.Machine `json:"machine"`
	Image     string          `json:"image,omitempty"`     // etcd's image, on the container runtime
	EtcdBin   string          `json:"etcd_bin,omitempty"`  // directory that etcd was taken from, on the process runtime
	EtcdArgs  []string        `json:"etcd_args,omitempty"` // more server flags of every member
	Policy    Policy          `json:"policy"`
	Sweep     Sweep           `json:"sweep"`
	// EtcdRelease is the release that --etcd-version chose.
	EtcdRelease string `json:"etcd_release,omitempty"`
	// VersionMismatch is nil unless the runbook's drills ran a different minor version of etcd than the user's nodes.
	VersionMismatch *reports.VersionMismatch `json:"version_mismatch,omitempty"`
	// RunbookSHA256 is the checksum of the runbook's file when the sweep began, as in harness.Batch.
	RunbookSHA256 string `json:"runbook_sha256,omitempty"`
	// Checksums identify the inputs that a resumed sweep must have, by their names. Older versions did not store them.
	Checksums map[string]string `json:"checksums,omitempty"`
	// PlanInputs is nil unless the sweep measured the runbook of a plan.
	PlanInputs *reports.PlanInputs `json:"plan_inputs,omitempty"`
	// OwnData is nil if the drills started from synthetic data.
	OwnData *OwnData `json:"own_data,omitempty"`
	// DiskSpeed was measured when the sweep began. It is nil for hosts in pods, and in sweeps of older versions.
	DiskSpeed *reports.DiskSpeed `json:"disk_speed,omitempty"`
	// LossSize is the largest database whose drills measure the data loss; 0: all do. Points adds it if Sweep.Sizes lacks it.
	LossSize Size `json:"loss_size_bytes,omitempty"`
	// Untried lists the combinations that have no drill. The Points method excludes them.
	Untried []Untried `json:"untried,omitempty"`

	// Applications has the worst figures of the runs.
	Applications []reports.ApplicationFigures `json:"applications,omitempty"`

	Runs         []Run         `json:"runs"`
	Summaries    []Summary     `json:"summaries"`          // measured: one for each configuration that was run
	Fits         []Fit         `json:"fits"`               // computed: each phase over database size
	Unfitted     []string      `json:"unfitted,omitempty"` // the missing linear fits, with reasons
	Targets      []Verdict     `json:"targets"`            // each target with its result
	Alternatives []Alternative `json:"alternatives"`       // computed: this policy and similar ones
	Lines        []Line        `json:"lines,omitempty"`    // measured: where the runbook spends its time
}

// OwnData describes the user's snapshot that a sweep's drills start from. It has no keys and no values.
type OwnData struct {
	Name   string `json:"name"` // of the file or object, without its directory
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256,omitempty"`
}

// Untried is a procedure that does not suit a number of members.
type Untried struct {
	Procedure string `json:"procedure"`
	Members   int    `json:"members"`
	Reason    string `json:"reason"`
}

func (u Untried) String() string {
	return fmt.Sprintf("%s with %s was not tested, because %s", u.Procedure, words.Count(u.Members, "member"), u.Reason)
}

// Points are the combinations of the sweep that are tried, in its order.
func (r Result) Points() []Point {
	r.Sweep.Sizes = r.sizes()
	return slices.DeleteFunc(r.Sweep.Points(), func(p Point) bool {
		return slices.ContainsFunc(r.Untried, func(u Untried) bool { return u.Procedure == p.Procedure && u.Members == p.Members })
	})
}

// Summary aggregates the runs of one configuration.
type Summary struct {
	Point
	Runs    int `json:"runs"`
	Held    int `json:"held"`
	Counted int `json:"counted"`            // runs with measurements
	LeftOut int `json:"left_out,omitempty"` // runs excluded from the statistics: overloaded or inconclusive
	// LeftOutMS is the longest recovery time among the excluded runs, or their longest downtime until monitoring ended. It is 0
	// if unknown.
	LeftOutMS int64 `json:"left_out_worst_ms,omitempty"`
	// Unrecovered is the number of counted runs with no observed recovery; Recovered excludes them. UnrecoveredMS is a lower
	// bound of their longest downtime.
	Unrecovered   int   `json:"unrecovered,omitempty"`
	UnrecoveredMS int64 `json:"unrecovered_worst_ms,omitempty"`
	Exceeded      int   `json:"exceeded"` // runs that lost more than the policy can explain

	RecoveryTime Spread `json:"recovery_time_ms"` // of the counted runs whose recovery finished

	Phases     map[Phase]Spread `json:"phases_ms"`
	Recovered  Spread           `json:"recovered_ms"`
	LostMS     Spread           `json:"lost_ms"`
	LostWrites Spread           `json:"lost_writes"`
	BoundMS    Spread           `json:"bound_ms"`

	Applications []ApplicationSummary `json:"applications,omitempty"` // declared in cluster.yaml
}

// Spread summarizes the distribution of a sample. Statistics for which the sample is too small are omitted.
type Spread struct {
	Of    int   `json:"of"` // the sample size; if 0, the other fields are meaningless
	P50   int64 `json:"p50"`
	Worst int64 `json:"worst"`
	// P95 is absent below 20 measurements: too few runs.
	P95 *int64 `json:"p95,omitempty"`
	// Low and High are a confidence interval for the median, with a confidence of at least Confidence (0 to 1). They are nil if
	// the sample is too small.
	Low        *int64  `json:"low,omitempty"`
	High       *int64  `json:"high,omitempty"`
	Confidence float64 `json:"confidence,omitempty"`
}

// Fit is a linear fit of a phase's duration against the database size. It is valid only between the measured sizes.
type Fit struct {
	Procedure string  `json:"procedure"`
	Members   int     `json:"members"`
	ValueSize int     `json:"value_size"`
	Phase     Phase   `json:"phase"`
	Fixed     float64 `json:"fixed_ms"`     // the intercept
	PerGiB    float64 `json:"ms_per_gib"`   // the slope
	R2        float64 `json:"r_squared"`    //
	Residual  float64 `json:"residual_ms"`  // standard deviation of the residuals
	Worst     float64 `json:"worst_off_ms"` // the largest absolute residual
	Figures   int     `json:"figures"`      // the number of measurements
	From      int64   `json:"from_bytes"`   // least and greatest size that was measured
	To        int64   `json:"to_bytes"`
}

// Verdict is the result for one target.
type Verdict struct {
	Target string `json:"target"` // "application-records", "rto", "rpo", "backup-schedule", "loss-bound", "every drill held"
	// Wanted is the target value. For loss-bound, it is the maximum expected loss of the run that came closest to that limit.
	Wanted int64 `json:"wanted_ms,omitempty"`
	// Worst is the worst measured value. For rpo, it is the computed maximum loss, because drills may use a shortened interval.
	// For loss-bound, it is the loss or the newest backup's age in the run that Wanted refers to.
	Worst   int64           `json:"worst_ms,omitempty"`
	AtLeast bool            `json:"at_least,omitempty"` // for rto: the run had not recovered when monitoring ended
	Verdict harness.Verdict `json:"verdict"`            // never Held without an observation
	Detail  string          `json:"detail"`
}

// Title returns the target's name as people read it.
func (v Verdict) Title() string {
	if v.Target == TargetHeld {
		return "every drill " + harness.Held.Word()
	}
	return v.Target
}

// Alternative is this policy or a similar one, with its results computed from the measurements of
// this sweep, not measured.
type Alternative struct {
	Name     string   `json:"name"` // AsItIs, Cheaper, Safer or "daily"; "" if the user chose it
	Interval Duration `json:"interval"`
	Count    int      `json:"count,omitempty"` // snapshots kept; 0: all
	// LossMS is the most that may be lost at the largest size: interval + snapshot +
	// verification + upload, of the longest backup.
	LossMS int64 `json:"loss_ms"`
	// LossAfterFailureMS is the same after one failed backup.
	LossAfterFailureMS int64 `json:"loss_after_failure_ms"`
	// HistoryMS is the minimum age of the oldest snapshot. It is 0 if one snapshot is kept, or all.
	HistoryMS int64 `json:"history_ms,omitempty"`
	// RPO is the verdict that the sweep's runs support at this interval. Unlike MeetsRPO, it can be inconclusive. It is nil
	// without that target.
	RPO *harness.Verdict `json:"rpo,omitempty"`
	// Bytes is what must be stored, and SnapshotsPerDay how often members are read.
	Bytes           int64   `json:"stored_bytes"`
	SnapshotsPerDay float64 `json:"snapshots_per_day"`
	BytesPerDay     int64   `json:"daily_bytes"`         // the size of one day's snapshots
	MeetsRPO        *bool   `json:"meets_rpo,omitempty"` // absent: there is no such target; a policy that is not possible meets none
	Detail          string  `json:"detail"`
}
