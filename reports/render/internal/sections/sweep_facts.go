package sections

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// joined is facts within a sentence, without those that have no value.
func joined(facts ...Fact) string {
	var parts []string
	for _, f := range facts {
		if f.Value != "" && f.Value != "0" {
			parts = append(parts, f.Name+" "+f.Value)
		}
	}
	return strings.Join(parts, "; ")
}

// sweepHead returns the policy and the conditions of the sweep.
func sweepHead(r policy.Result) []Fact {
	made := lists.Count(r.Runs, func(run policy.Run) bool { return run.Broke == "" }) // one that the harness broke is made again
	runs := fmt.Sprintf("%d of %d drills, %s each of %s", made, r.Planned, words.Count(r.Sweep.Runs, "run"), words.Count(len(r.Points()), "point"))
	if !r.Finished {
		runs += "; NOT FINISHED"
	}
	plan := policy.Plan{Sweep: r.Sweep}
	tried := func(key string) string { return strings.ReplaceAll(plan.Get("sweep."+key), ",", ", ") }
	facts := []Fact{
		{"runs", runs},
		{"policy", policyWords(r.Policy)},
		{"tried over", joined(
			Fact{"databases of", tried("sizes")}, Fact{"value sizes in bytes", tried("value_sizes")}, Fact{"members", tried("members")}, Fact{"procedures", tried("procedures")},
			Fact{"the runbook", r.Sweep.Runbook.Name()}, Fact{"on the cluster", r.Sweep.Runbook.Cluster},
			Fact{"seeds from", tried("seed")}, Fact{"writers", tried("writers")}, Fact{"writes per second", tried("rate")},
		)},
		{"time scale", fmt.Sprintf("%g: %s", max(r.Sweep.TimeScale, 1), scaleWords(r))},
		{"ran on", ranOn(r)},
		{"begun", r.Started.UTC().Format("2006-01-02 15:04 MST")},
	}
	for _, note := range r.Notes() {
		facts = append(facts, Fact{"note", note})
	}
	return facts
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
	store := cmp.Or(p.Store, "a directory of each drill's own")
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
	cpu, memory := "", ""
	if m.CPUs > 0 {
		cpu = fmt.Sprintf("%d × %s", m.CPUs, cmp.Or(m.Model, "unknown"))
	}
	if m.Memory > 0 {
		memory = sizeCell(m.Memory)
	}
	return joined(
		Fact{"etcd", orUnknown(r.Etcd)}, Fact{"image", r.Image}, Fact{"binaries", r.EtcdBin}, Fact{"flags of etcd", strings.Join(r.EtcdArgs, " ")}, Fact{"firedrill", r.Firedrill}, Fact{"runtime", r.Runtime},
		Fact{"processor", cpu}, Fact{"memory", memory}, Fact{"disk", m.Disk}, Fact{"system", m.OS}, Fact{"kernel", m.Kernel},
	)
}

// scaleWords is in every output, because a compressed figure does not hold for production.
func scaleWords(r policy.Result) string {
	if r.Sweep.TimeScale <= 1 {
		return "the interval in the drills was that of the policy"
	}
	return fmt.Sprintf("in the drills the interval of %s was %s, and ages as much shorter; losses and their bounds are in this compressed time; what etcd, the disk and the network need is not compressed",
		r.Policy.Interval.Words(), span(r.Sweep.Scaled(r.Policy.Interval).Round(time.Millisecond)))
}

// targetFigures returns a target and the figure that it is compared with, marked if that is computed.
// The bound of a loss is not called a target, because nobody set it.
func targetFigures(t policy.Verdict) string {
	wanted := span((time.Duration(t.Wanted) * time.Millisecond).Round(time.Second))
	switch {
	case t.Wanted == 0:
		return ""
	case t.Target == policy.TargetBound:
		return "loss or age " + lasting(t.Worst) + ", explained " + lasting(t.Wanted)
	case t.Worst == 0 && t.Target == policy.TargetRPO:
		return "target " + wanted + ", none computed"
	case t.Target == policy.TargetRPO:
		return "target " + wanted + ", at most " + lasting(t.Worst) + ", computed"
	case t.Worst == 0:
		return "target " + wanted + ", none seen"
	case t.AtLeast:
		return "target " + wanted + ", worst seen more than " + lasting(t.Worst)
	}
	return "target " + wanted + ", worst seen " + lasting(t.Worst)
}

// lasting shows a time as policies have them, of hours and days too.
func lasting(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	if d < 10*time.Minute {
		return human(ms)
	}
	return span(d.Round(time.Second))
}

// span is a chosen time as people say it.
func span(d time.Duration) string { return policy.Duration(d).Words() }

// Unseen reports whether there is no figure for a target. For the bound of a loss, 0 is a
// figure: nothing was lost.
func Unseen(t policy.Verdict) bool { return t.Worst == 0 && t.Target != policy.TargetBound }
