package batch

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// maxShardPause separates the attempts of a command with shards, which have no ID in common.
const maxShardPause = 6 * time.Hour

// Attempt is one execution of a command, with all of its shards.
type Attempt struct {
	Drills []*reports.Report // the oldest first
}

// Attempts groups drills, which must be sorted by their start. It leaves out drills that belong to no batch.
func Attempts(drills []*reports.Report) (all []*Attempt) {
	latest := map[string]*Attempt{}
	for _, r := range drills {
		if r.Batch == nil || checkPosition(*r) != nil {
			continue
		}
		command := commandOf(*r)
		if latest[command] == nil || !latest[command].continuesWith(r) {
			latest[command] = &Attempt{}
			all = append(all, latest[command])
		}
		latest[command].Drills = append(latest[command].Drills, r)
	}
	return all
}

func (a *Attempt) continuesWith(r *reports.Report) bool {
	last := a.Drills[len(a.Drills)-1]
	return r.Batch.ID == last.Batch.ID || r.Started.Sub(last.Started) < maxShardPause
}

// Missing returns the drills that Merge reports as missing.
func (a *Attempt) Missing() []render.Outcome {
	have := map[reportKey]reports.Report{}
	for _, r := range a.Drills {
		have[keyOf(*r)] = *r
	}
	return slices.DeleteFunc(withMissingDrills(have), func(o render.Outcome) bool { return o.Err == nil })
}

// StoppedBefore reports whether the process that was to run a drill has results, but none of a later drill, as after Ctrl-C.
func (a *Attempt) StoppedBefore(missing *harness.Batch) bool {
	isOfProcess := func(r *reports.Report) bool { return r.Batch.Shard == missing.Shard }
	isLater := func(r *reports.Report) bool { return isOfProcess(r) && r.Batch.Drill > missing.Drill }
	return slices.ContainsFunc(a.Drills, isOfProcess) && !slices.ContainsFunc(a.Drills, isLater)
}
