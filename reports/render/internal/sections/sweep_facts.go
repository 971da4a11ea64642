package sections

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// joined formats facts as one semicolon-separated line, omitting empty and zero values.
func joined(facts ...Fact) string {
	var parts []string
	for _, f := range facts {
		if f.Value != "" && f.Value != "0" {
			parts = append(parts, f.Name+" "+f.Value)
		}
	}
	return strings.Join(parts, "; ")
}

// sweepSettings returns the policy, and the settings of the sweep.
func sweepSettings(r policy.Result) []Fact {
	plan := policy.Plan{Sweep: r.Sweep}
	tried := func(key string) string { return strings.ReplaceAll(plan.Get("sweep."+key), ",", ", ") }
	described := policyWords(r.Policy)
	if r.HasUserJob() {
		described = "a snapshot every " + r.Policy.Interval.Words() + "; taken, stored and removed by your backup job"
	}

	var s Section
	s.addFact("runs", words.Count(r.Sweep.Runs, "run")+" for each of "+words.Count(len(r.Points()), "configuration"))
	s.addFact("policy", described)
	s.addFact("parameters", joined(
		Fact{"databases of", tried("sizes")}, Fact{"value sizes in bytes", tried("value_sizes")}, Fact{"members", tried("members")}, Fact{"procedures", tried("procedures")},
		Fact{"the runbook", r.Sweep.Runbook.Name()}, Fact{"on the cluster", r.Sweep.Runbook.Cluster}, Fact{"replacement", r.Sweep.Runbook.Replacement},
		Fact{"seeds from", tried("seed")}, Fact{"writers", tried("writers")},
	))
	s.addFact("traffic", trafficWords(r))
	s.addFact("time scale", fmt.Sprintf("%g: %s", max(r.Sweep.TimeScale, 1), scaleWords(r)))
	s.addFact("ran on", ranOn(r))
	return s.Facts
}

// trafficWords returns the rate of the writes that the loss counts. That is more than the sweep's rate, which applies to the
// writers and not to the probes.
func trafficWords(r policy.Result) string {
	var writes, ms int64
	for _, run := range r.Runs {
		if run.Counts() && run.Loss != nil {
			writes += run.Loss.LostWrites
			ms += run.Loss.LostMS
		}
	}

	var parts []string
	if ms > 0 {
		parts = append(parts, fmt.Sprintf("%.0f writes per second during the periods of data loss, including firedrill's probes",
			1000*float64(writes)/float64(ms)))
	}
	if r.Sweep.Rate > 0 {
		parts = append(parts, fmt.Sprintf("the writers alone were limited to %d per second", r.Sweep.Rate))
	}
	return strings.Join(parts, "; ")
}

// policyWords describes a policy.
func policyWords(p policy.Policy) string {
	kept := "everything"
	switch count, age := p.Retention.Count, p.Retention.Age; {
	case count > 0 && age > 0:
		kept = fmt.Sprintf("%s, none older than %s", words.Count(count, "snapshot"), age.Words())
	case count > 0:
		kept = words.Count(count, "snapshot")
	case age > 0:
		kept = "snapshots not older than " + age.Words()
	}
	store := cmp.Or(p.Store, "a separate directory for each drill")
	if p.Endpoint != "" {
		store += " at " + p.Endpoint
	}
	verified := "verified by its SHA-256 trailer when taken"
	if p.Verify == policy.VerifyNone {
		verified = "not verified when taken"
	}
	text := joined(Fact{"a snapshot every", p.Interval.Words()}, Fact{"kept", kept}, Fact{"stored in", store}) + "; " + verified
	if d := p.Targets.RTO; d > 0 {
		text += "; RTO " + d.Words()
	}
	if d := p.Targets.RPO; d > 0 {
		text += "; RPO " + d.Words()
	}
	return text
}

// ranOn is the hardware, and the programs with their flags.
func ranOn(r policy.Result) string {
	m := r.Machine
	return joined(
		Fact{"etcd", orUnknown(r.Etcd)}, Fact{"image", r.Image}, Fact{"binaries", r.EtcdBin}, Fact{"etcd flags", strings.Join(r.EtcdArgs, " ")},
		Fact{"firedrill", r.Firedrill}, Fact{"runtime", r.Runtime},
		Fact{"machine with", machineWords(m)}, Fact{"file system", m.Disk}, Fact{"system", m.OS}, Fact{"kernel", m.Kernel},
	)
}

// scaleWords explains the time scale. Every output includes it, because losses measured with a shortened interval do not apply
// to production.
func scaleWords(r policy.Result) string {
	if r.Sweep.TimeScale <= 1 {
		return "the drills used the policy's backup interval"
	}
	return fmt.Sprintf("the drills shortened the backup interval from %s to %s, so they lost less data than production would; "+
		"backups and restores ran at normal speed",
		r.Policy.Interval.Words(), span(r.Sweep.Scaled(r.Policy.Interval).Round(time.Millisecond)))
}

// targetFigures formats a target and its result. loss-bound shows numbers only if it is violated, because they reflect one
// drill's shortened interval.
func targetFigures(t policy.Verdict) string {
	wanted := span((time.Duration(t.Wanted) * time.Millisecond).Round(time.Second))
	switch {
	case t.Target == policy.TargetBound && t.Verdict == harness.Violated:
		return "expected at most " + longDuration(t.Wanted) + ", measured " + longDuration(t.Worst)
	case t.Wanted == 0, t.Target == policy.TargetBound:
		return ""
	case t.Worst == 0 && t.Target == policy.TargetRPO:
		return "target " + wanted + ", not computed"
	case t.Target == policy.TargetRPO:
		return "target " + wanted + ", possible loss " + longDuration(t.Worst)
	case t.Worst == 0:
		return "target " + wanted + ", not measured"
	case t.AtLeast:
		return "target " + wanted + ", worst run more than " + longDuration(t.Worst)
	case t.Verdict != harness.Violated: // a second figure beside the recovery time would only confuse
		return "target " + wanted
	}
	return "target " + wanted + ", worst run " + longDuration(t.Worst)
}

// longDuration formats a duration in milliseconds that may be hours or days long.
func longDuration(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	if d < 10*time.Minute {
		return human(ms)
	}
	return span(d.Round(time.Second))
}

// span formats a configured duration for people.
func span(d time.Duration) string { return policy.Duration(d).Words() }

// Unseen reports whether a target has no measurement. For loss-bound, 0 is a valid measurement: nothing was lost.
func Unseen(t policy.Verdict) bool { return t.Worst == 0 && t.Target != policy.TargetBound }
