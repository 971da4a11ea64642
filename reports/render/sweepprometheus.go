package render

import (
	"io"
	"strconv"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// SweepPrometheus writes the result of a sweep in Prometheus' text format.
func SweepPrometheus(to io.Writer, r policy.Result) error {
	text := newExposition("policy", "policy", r.Policy.Name)
	text.sweep(r)
	for _, s := range r.Summaries {
		text.summary(s)
	}
	for _, t := range r.Targets {
		for _, v := range []harness.Verdict{harness.Held, harness.Violated, harness.Inconclusive} {
			text.flag("target", "1 for the verdict of a target of the policy, 0 for the others.", t.Verdict == v, "target", t.Target, "verdict", v.String())
		}
		if t.Wanted > 0 {
			text.set("target_wanted_seconds", "Limit set by a policy target; for loss-bound, the maximum expected loss of the run closest to its limit.",
				inSeconds(t.Wanted), "target", t.Target)
			if !sections.Unseen(t) {
				text.set("target_worst_seconds", "Worst measured value; for rpo, the maximum possible loss under the policy (computed).",
					inSeconds(t.Worst), "target", t.Target)
			}
		}
	}
	return text.write(to)
}

func (p *exposition) sweep(r policy.Result) {
	p.set("info", "Environment of the drills; always 1.", 1, "firedrill_version", r.Firedrill, "etcd_version", r.Etcd, "runtime", r.Runtime, "cpu_model",
		r.Machine.Model)
	if m := r.VersionMismatch; m != nil {
		p.set("version_mismatch", "The drills ran a different minor version of etcd than your nodes; always 1.", 1, "etcd_version", m.Drill,
			"nodes_etcd_version", m.Nodes)
	}
	p.set("started_timestamp_seconds", "When the sweep started.", float64(r.Started.Unix()))
	p.flag("finished", "1 if every planned drill was run, else 0.", r.Finished)
	p.set("planned_runs", "Drills that were planned.", float64(r.Planned))
	p.set("time_scale", "Factor by which the drills shortened the policy's backup interval.", r.Sweep.TimeScale)
	p.set("interval_seconds", "The policy's backup interval in production.", time.Duration(r.Policy.Interval).Seconds())
	for _, u := range r.Untried {
		p.set("untried", "Combinations of procedure and cluster size that were not tested; always 1.", 1, "procedure", u.Procedure, "members",
			strconv.Itoa(u.Members))
	}
	for _, a := range r.Alternatives {
		p.set("computed_loss_seconds", "Maximum possible loss with this backup interval, computed from the measurements of the largest database.",
			inSeconds(a.LossMS), "alternative", a.Name)
	}
}

func (p *exposition) summary(s policy.Summary) {
	point := []string{
		"procedure", s.Procedure, "members", strconv.Itoa(s.Members), "value_bytes", strconv.Itoa(s.ValueSize),
		"size_bytes", strconv.FormatInt(int64(s.Size), 10),
	}
	with := func(more ...string) []string { return append(append([]string{}, point...), more...) }
	p.set("runs", "Drills that were run.", float64(s.Runs), point...)
	p.set("runs_held", "Drills that passed all required checks.", float64(s.Held), point...)
	p.set("runs_counted", "Drills included in the statistics.", float64(s.Counted), point...)
	p.set("runs_left_out", "Drills excluded from the statistics because the machine was overloaded or the drill was inconclusive.", float64(s.LeftOut),
		point...)
	if s.LeftOutMS > 0 {
		p.set("left_out_worst_seconds", "Longest recovery time among the excluded drills, or downtime until monitoring ended.", inSeconds(s.LeftOutMS),
			point...)
	}
	p.set("runs_unrecovered", "Counted drills in which no recovery was observed; recovered_seconds excludes them.", float64(s.Unrecovered), point...)
	if s.UnrecoveredMS > 0 {
		p.set("unrecovered_worst_seconds", "Lower bound of the longest downtime among drills in which no recovery was observed.",
			inSeconds(s.UnrecoveredMS), point...)
	}
	p.set("runs_exceeded", "Drills that lost more data than expected under the policy.", float64(s.Exceeded), point...)
	spread := func(name, help string, of policy.Spread, scale float64, labels []string) {
		if of.Of == 0 {
			return
		}
		say := func(stat string, n int64) {
			p.set(name, help, float64(n)/scale, append(labels[:len(labels):len(labels)], "stat", stat)...)
		}
		say("p50", of.P50)
		say("worst", of.Worst)
		if of.P95 != nil {
			say("p95", *of.P95)
		}
		if of.Low != nil && of.High != nil {
			say("median_low", *of.Low)
			say("median_high", *of.High)
		}
	}
	for _, phase := range policy.Phases() {
		spread("phase_seconds", "Duration of a backup or recovery phase.", s.Phases[phase], 1000, with("phase", string(phase)))
	}
	for _, app := range s.Applications {
		spread("application_lost_records", "Records that an application acknowledged and lost.", app.LostRecords, 1, with("application", app.Name))
		spread("application_outage_seconds", "Time during which an application did not work.", app.Outage, 1000, with("application", app.Name))
	}
	spread("recovery_time_seconds", "Time during which clients were without service, excluding harness overhead.", s.RecoveryTime, 1000, point)
	spread("recovered_seconds", "Time from the fault to the first write acknowledged by the recovered cluster.", s.Recovered, 1000, point)
	spread("lost_seconds", "Period of lost acknowledged writes, with the drills' shortened backup interval.", s.LostMS, 1000, point)
	spread("lost_writes", "Acknowledged writes of the drill's own traffic that were lost.", s.LostWrites, 1, point)
	spread("bound_seconds", "Maximum expected loss, with the drills' shortened backup interval.", s.BoundMS, 1000, point)
}

func inSeconds(ms int64) float64 { return float64(ms) / 1000 }
