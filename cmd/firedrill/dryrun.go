package main

import (
	"context"
	"errors"
	"time"

	snapshots "github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/store"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// aboutRehearsal is how long a rehearsal takes on two cores, without a large database.
const aboutRehearsal = 5 * time.Second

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
