package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/search"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/stored"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Chaos configures a search for a schedule, a random sequence of faults, that etcd does not survive.
type Chaos struct {
	// Options apply to every drill. Options.Seed is the seed of the first schedule. If neither Members nor Cluster is set, each
	// schedule chooses its number of members.
	Options Options
	// NoNetwork and NoDisk explain why network or disk faults are unavailable. They are nil if those faults are available.
	NoNetwork, NoDisk error
	TwoVersions       bool     // see harness.Scenario
	Without           []string // kinds of event that are left out

	For           time.Duration // no schedule except the first begins after this time
	ShrinkFor     time.Duration // time limit for minimizing a failing schedule; 0: neither minimize nor replay
	Parallel      int           // drills at a time; 0: one
	Shard, Shards int           // use every Shards-th seed, starting with the Shard-th; 0: all seeds
	Progress      func(line string)
}

// Search runs generated schedules by calling play, which stores its evidence below out. It returns the result so far if ctx ends.
func (c Chaos) Search(ctx context.Context, play func(ctx context.Context, s harness.Schedule, out string) (reports.Report, error)) (reports.Search, error) {
	o, err := c.searchOptions()
	if err != nil {
		return reports.Search{}, err
	}

	o.Drill = play
	o.DelayExplains = delayExplains
	result, err := search.Run(ctx, o)
	result.Cluster = c.Options.Cluster
	result.Firedrill = c.Options.Version
	return result, err
}

// delayExplains reports whether load on this machine may be why a schedule's drill was inconclusive. It returns false if the
// evidence cannot be read.
func delayExplains(r reports.Report) bool {
	ev, done, err := OpenEvidence(r.Directory)
	if err != nil {
		return false
	}
	defer done()
	return stored.DelayExplainsSchedule(ev)
}

// First returns the first schedule of the search.
func (c Chaos) First() (harness.Schedule, error) {
	o, err := c.searchOptions()
	if err != nil {
		return harness.Schedule{}, err
	}
	return o.Schedule(0), nil
}

// Read parses a schedule file. It rejects events that etcd is not expected to survive or that these hosts do not support. The
// error names the line.
func (c Chaos) Read(file io.Reader) (harness.Schedule, error) {
	o, err := c.searchOptions()
	if err != nil {
		return harness.Schedule{}, err
	}
	return schedule.Read(file, o.Limits)
}

func (c Chaos) searchOptions() (search.Options, error) {
	o := search.Options{
		Limits: schedule.Limits{Members: c.Options.Members, NoNetwork: c.NoNetwork, NoDisk: c.NoDisk, TwoVersions: c.TwoVersions, Without: c.Without},
		Seed:   c.Options.Seed, Shard: c.Shard, Shards: c.Shards, For: c.For, ShrinkFor: c.ShrinkFor, Parallel: max(c.Parallel, 1),
		Out: cmp.Or(c.Options.Out, runsdir.Default), Progress: c.Progress,
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}

	cluster, err := loadUsableLayout(harness.Scenario{Given: harness.ClusterSpec{Members: schedule.UsualMembers}}, c.Options)
	if err != nil {
		return o, err
	}
	if cluster != nil {
		o.Limits.Members = len(cluster.Members)
		o.Limits.Applications = len(cluster.Applications) > 0
	}
	return o, o.Limits.Validate()
}

// addSchedule validates the scenario's chaos schedule, if it has one, and enables the kinds of fault injection that the
// schedule needs.
func (p *plan) addSchedule(o Options) error {
	s := p.scenario.Schedule
	if s == nil {
		return nil
	}

	hasOwnDisaster := len(p.scenario.Break) > 0 || p.scenario.Recover != nil
	switch {
	case hasOwnDisaster || o.Kubernetes || o.Twice:
		return errors.New("a chaos schedule runs once, and cannot be combined with other faults, a recovery or Kubernetes")
	case s.Members != len(p.hosts):
		return fmt.Errorf("the schedule is for %d members, but the cluster has %d", s.Members, len(p.hosts))
	}
	p.faultable = p.faultable.With(schedule.Needs(s.Events...))
	return schedule.Validate(*s)
}
