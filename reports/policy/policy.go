package policy

import (
	"time"
)

// Policy is how backups are taken and kept. Times are those of production;
// Sweep.TimeScale compresses them for a drill.
type Policy struct {
	Name      string    `json:"name"`
	Interval  Duration  `json:"interval"`              // from the beginning of one snapshot to the beginning of the next
	Retention Retention `json:"retention,omitzero"`    // what is kept; zero: everything
	Store     string    `json:"store,omitempty"`       // a directory or s3://bucket/prefix; "": each drill's own
	Endpoint  string    `json:"s3_endpoint,omitempty"` // URL of the S3 server; "": Amazon's
	Verify    Verify    `json:"verify,omitempty"`      // "": VerifyTrailer
	Targets   Targets   `json:"targets,omitzero"`
}

// Retention is which snapshots are kept. A snapshot that exceeds either bound is removed
// once a newer one was taken. Zero is no bound.
type Retention struct {
	Count int      `json:"count,omitempty"`
	Age   Duration `json:"age,omitempty"`
}

// Verify is how the backup job checks a backup before it is kept.
type Verify string

// The ways to verify. However a backup was taken, it is verified when it is
// fetched to be restored, and skipped if it is damaged.
const (
	VerifyTrailer Verify = "trailer" // the SHA-256 that etcd appended is computed again
	VerifyNone    Verify = "none"    // stored without verification
)

// Targets are the recovery objectives. Zero means not set.
type Targets struct {
	RTO Duration `json:"rto,omitempty"` // the longest total outage, excluding harness overhead
	RPO Duration `json:"rpo,omitempty"` // the longest period of acknowledged writes that may be lost
}

// Sweep lists the parameters with which a policy is tested. Each combination of them is a Point.
type Sweep struct {
	Sizes      []Size   `json:"sizes"`       // of the database, before the fault
	ValueSizes []int    `json:"value_sizes"` // bytes
	Members    []int    `json:"members"`     // 1 to 9
	Procedures []string `json:"procedures"`  // names of scenarios that restore a snapshot
	Runs       int      `json:"runs"`        // drills of each configuration, from 1
	Seed       int64    `json:"seed"`        // of the first run; each has its own
	// TimeScale is the factor by which drills shorten the policy's interval and retention age: 60 turns an hour into a minute.
	// The minimum is 1. etcd and the disk still run at normal speed.
	TimeScale float64 `json:"time_scale"`
	// Within is the procedure's deadline. If it is 0, Plan.Limit computes one.
	Within  Duration `json:"within,omitempty"`
	Writers int      `json:"writers,omitempty"` // 0: the scenario's own
	Rate    int      `json:"rate,omitempty"`    // writes per second, all writers together; 0: the scenario's own
	// PreloadFrom is the user's snapshot, from which every drill starts. Sizes then has only its size. "": generated data.
	PreloadFrom string `json:"preload_from,omitempty"`

	Runbook Runbook `json:"runbook,omitzero"` // measured in addition to Procedures
}

// Point is one configuration of a sweep.
type Point struct {
	Size      Size   `json:"size_bytes"` // the target size; Run.DatabaseBytes has the actual size
	ValueSize int    `json:"value_size"`
	Members   int    `json:"members"`
	Procedure string `json:"procedure"`
}

// slowestRestore is the throughput assumed for deadlines, in bytes per second. It is low because the database is fetched, read,
// restored and loaded on a disk that all hosts share.
const slowestRestore = 4 << 20

// Limit returns the deadline of a drill's procedure. usual is the scenario's own deadline. By default the result is at least
// the RTO, so that a slow restore is measured and compared with the RTO instead of being cut short.
func (p Plan) Limit(usual time.Duration, size Size) time.Duration {
	if p.Sweep.Within > 0 {
		return time.Duration(p.Sweep.Within)
	}
	return max(usual, time.Duration(p.Policy.Targets.RTO)) + time.Duration(size/slowestRestore)*time.Second
}

// Scaled returns d divided by the time scale.
func (s Sweep) Scaled(d Duration) time.Duration {
	if s.TimeScale <= 1 {
		return time.Duration(d)
	}
	return time.Duration(float64(d) / s.TimeScale)
}

// Points lists the configurations. Sizes vary fastest, so that an interrupted sweep still has complete curves over all sizes.
func (s Sweep) Points() []Point {
	var points []Point
	for _, procedure := range s.Recoveries() {
		for _, members := range s.Members {
			for _, value := range s.ValueSizes {
				for _, size := range s.Sizes {
					points = append(points, Point{Size: size, ValueSize: value, Members: members, Procedure: procedure})
				}
			}
		}
	}
	return points
}
