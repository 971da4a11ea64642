package main

import (
	"context"
	"errors"
	"time"

	snapshots "github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/store"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// How long a drill or a rehearsal takes on two cores, without a large database.
const (
	aboutDrill     = 30 * time.Second
	aboutRehearsal = 5 * time.Second
)

// planPolicy shows what a sweep would do.
func (a *app) planPolicy(ctx context.Context, s *policyRun, drills sweepDrills) error {
	if err := drills.skipUnsuited(); err != nil {
		return err
	}
	where, err := s.hosts.planned(ctx)
	if err != nil {
		return err
	}
	p := drills.plan.Forecast(drills.untried)
	p.Runtime, p.EtcdArgs = where, s.hosts.etcdArgs
	return a.console.Result(a.console.Style.SweepPlan(p), p)
}

// planDrills shows which drills would be run.
func (a *app) planDrills(ctx context.Context, o order, jobs []job) error {
	if err := a.refuse(o, jobs); err != nil {
		return err
	}
	where, err := o.hosts.planned(ctx)
	if err != nil {
		return err
	}
	rounds := (len(jobs) + o.parallel - 1) / o.parallel
	p := render.DrillsPlan{Runtime: where, Takes: int64(rounds) * aboutDrill.Milliseconds(), Skipped: o.skip}
	for _, j := range jobs {
		sc := j.scenario.WithMembers(j.options.Members)
		within := sc.Within
		if j.options.Within > 0 {
			within = j.options.Within
		}
		drill := render.PlannedDrill{Scenario: sc.Name, Members: sc.Given.Members, Seed: j.options.Seed, Within: within.Milliseconds()}
		if at := j.options.Interrupt; at.Step > 0 {
			drill.Interrupt = at.String()
		}
		p.Drills = append(p.Drills, drill)
	}
	return a.console.Result(a.console.Style.DrillsPlan(p), p)
}

// planRehearsal shows which snapshot would be taken.
func (a *app) planRehearsal(ctx context.Context, o rehearsalOrder) error {
	if err := o.options.Validate(); err != nil {
		return err
	}
	where, err := o.hosts.planned(ctx)
	if err != nil {
		return err
	}
	source, err := snapshots.Locate(ctx, o.options.Snapshot, snapshots.Query{
		Random: o.options.Random, S3: store.Options{Endpoint: o.options.S3Endpoint, Credentials: o.options.Credentials},
	})
	if snapshots.IsNone(err) { // as the rehearsal would end
		a.console.Complain(err)
		a.code = exitViolated
		return nil
	}
	if err != nil {
		return err
	}
	p := render.RehearsalPlan{
		Location: o.options.Snapshot, Snapshot: source.Object, Taken: source.Taken, Bytes: max(source.Bytes, 0), PassedOver: source.PassedOver,
		Members: o.options.Members, Runtime: where,
	}
	if !p.Taken.IsZero() {
		p.Age = time.Since(p.Taken).Milliseconds()
	}
	p.Takes = aboutRehearsal.Milliseconds() + p.Bytes>>20*100 // 100 s for each GiB
	return errors.Join(a.console.Result(a.console.Style.RehearsalPlan(p), p), source.Close())
}
