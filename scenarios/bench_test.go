package scenarios_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// BenchmarkOutageAgainstIndependentProbe: how far the reported outage is from what
// fresh clients see that ask every 5 ms and share nothing with the drill.
func BenchmarkOutageAgainstIndependentProbe(b *testing.B) {
	for b.Loop() {
		var apart []float64
		for range 5 {
			watched := &watchedRuntime{Runtime: onProcesses.mustFor(b)}
			probe := startProbe(b.Context(), watched)
			report := mustRun(b, watched, named("etcd-snapshot-restore"))
			// As the report has it: the total of gaps, trials outside.
			settled := evidenceOf(b, report).Marks[harness.Settled]
			seen, began, ended := probe.outage(report.Started.Add(settled))
			first, last := report.Gaps[0], report.Gaps[len(report.Gaps)-1]
			b.Logf("reported %d ms, seen by the probe %d ms; our first gap began %s and our last ended %s",
				report.Phases.Outage, seen.Milliseconds(), besides(report, first.From, began), besides(report, last.To, ended))
			apart = append(apart, abs(float64(report.Phases.Outage)-float64(seen.Milliseconds())))
		}
		b.ReportMetric(statistics.Median(apart), "ms-apart-median")
		b.ReportMetric(slices.Max(apart), "ms-apart-worst")
	}
}

// BenchmarkOwnCost: what a drill costs beyond its traffic window and etcd's own
// starts, elections and health intervals: provisioning, collecting, judging,
// tearing down.
func BenchmarkOwnCost(b *testing.B) {
	for _, rt := range []place{onProcesses, onContainers} {
		b.Run(rt.name, func(b *testing.B) {
			for b.Loop() {
				var own, boot []float64
				for range 5 {
					began := time.Now()
					report := mustRun(b, rt.mustFor(b), named("etcd-snapshot-restore"))
					total := time.Since(began)
					ev := evidenceOf(b, report)
					// From the first manifest to the last quiet second the time is
					// etcd's, the traffic's and the procedure's; the trials are more of the same.
					theirs := ev.Marks[harness.Settled] - ev.Marks[harness.Provisioned]
					for _, t := range ev.Trials {
						theirs += t.Took
					}
					own = append(own, (total - theirs).Seconds())
					boot = append(boot, (ev.Marks[harness.Booted] - ev.Marks[harness.Provisioned]).Seconds())
				}
				b.ReportMetric(statistics.Median(own), "s-own-cost")
				b.ReportMetric(slices.Max(own), "s-own-cost-worst")
				b.ReportMetric(statistics.Median(boot), "s-3-members-serve")
				b.ReportMetric(slices.Max(boot), "s-3-members-serve-worst")
			}
		})
	}
}

func named(name string) harness.Scenario {
	for _, s := range slices.Concat(scenarios.All(), scenarios.Disasters()) {
		if s.Name == name {
			return s
		}
	}
	panic("no scenario " + name)
}

func mustRun(b *testing.B, rt harness.Runtime, s harness.Scenario) reports.Report {
	b.Helper()
	report, err := drill.Run(b.Context(), rt, s, drill.Options{Seed: 1, Out: b.TempDir(), Version: "bench"})
	if err != nil {
		b.Fatal(err)
	}
	if report.Verdict != harness.Held {
		b.Fatal(explain(report))
	}
	return report
}

// watchedRuntime tells an outsider where the hosts' etcds can be reached.
type watchedRuntime struct {
	harness.Runtime
	mu        sync.Mutex
	endpoints []string
}

func (w *watchedRuntime) Build(ctx context.Context, drill string) (harness.Rack, error) {
	rack, err := w.Runtime.Build(ctx, drill)
	return watchedRack{rack, w}, err
}

type watchedRack struct {
	harness.Rack
	w *watchedRuntime
}

func (r watchedRack) Provision(ctx context.Context, spec harness.HostSpec) (harness.Host, error) {
	h, err := r.Rack.Provision(ctx, spec)
	if err == nil {
		r.w.mu.Lock()
		defer r.w.mu.Unlock()
		r.w.endpoints = append(r.w.endpoints, h.ClientAddress())
	}
	return h, err
}

// independentProbe asks with a fresh client every 5 ms. It deletes a key that
// does not exist: a proposal that a quorum must commit and that changes nothing.
type independentProbe struct {
	cancel context.CancelFunc
	done   sync.WaitGroup
	mu     sync.Mutex
	acks   []time.Time
}

func startProbe(ctx context.Context, w *watchedRuntime) *independentProbe {
	ctx, cancel := context.WithCancel(ctx)
	p := &independentProbe{cancel: cancel}
	p.done.Go(func() {
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		inFlight := make(chan struct{}, 64)
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			w.mu.Lock()
			endpoints := slices.Clone(w.endpoints)
			w.mu.Unlock()
			if len(endpoints) == 0 {
				continue
			}
			select {
			case inFlight <- struct{}{}:
				p.done.Go(func() { p.ask(ctx, endpoints); <-inFlight })
			default:
			}
		}
	})
	return p
}

// ask tries each endpoint once, as stock clients do at first: sixty of them that
// try again every few milliseconds would take the processor from who is measured.
func (p *independentProbe) ask(ctx context.Context, endpoints []string) {
	c, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	if err != nil {
		return
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	if _, err := c.Do(ctx, clientv3.OpDelete("there is no such key")); err == nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.acks = append(p.acks, time.Now())
	}
}

// outage stops the probe and returns the total of its times without an answer
// that began before a moment, and the edges of the first and the last of them.
func (p *independentProbe) outage(before time.Time) (total time.Duration, began, ended time.Time) {
	p.cancel()
	p.done.Wait()
	slices.SortFunc(p.acks, time.Time.Compare)
	for i := 1; i < len(p.acks); i++ {
		from, to := p.acks[i-1], p.acks[i]
		if to.Sub(from) <= harness.GapThreshold || from.After(before) {
			continue
		}
		if total == 0 {
			began = from
		}
		total, ended = total+to.Sub(from), to
	}
	return total, began, ended
}

// besides says how far an offset of the report lies from a moment.
func besides(r reports.Report, offset int64, moment time.Time) string {
	return fmt.Sprintf("%+d ms", r.Started.Add(time.Duration(offset)*time.Millisecond).Sub(moment).Milliseconds())
}

func abs(x float64) float64 { return max(x, -x) }
