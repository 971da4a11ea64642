package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// inspectionTime is how long the inspection of the hosts' files for a checkpoint may take.
const inspectionTime = time.Second

// asOf returns the drill as if the team had declared its recovery done just before a moment.
func (d *drill) asOf(at time.Duration) *drill {
	ev := *d.Evidence
	past := &drill{Evidence: &ev, findings: d.findings, began: d.began}
	past.lines = lists.Filter(d.lines, func(l *line) bool { return l.step.At < at })
	ev.Steps = lists.Filter(d.Steps, func(s harness.StepRecord) bool { return s.At < at })
	ev.Effects = lists.Filter(d.Effects, func(e harness.StepEffect) bool { return d.beginOf(e) < at })
	ev.Starts = lists.Filter(d.Starts, func(s harness.HostStart) bool { return s.At < at })
	ev.Exits = lists.Filter(d.Exits, func(e harness.HostExit) bool { return e.At < at })
	ev.Faults = lists.Filter(d.Faults, func(f harness.FaultRecord) bool { return f.At < at })
	ev.Procedure = harness.ProcedureRecord{Completed: true}
	ev.Settings.Restarted = harness.Settings{}

	seen := *cmp.Or(last(d.GameDay.Checkpoints, func(c harness.Checkpoint) bool { return c.From < at }), &harness.Checkpoint{})
	ev.After = lists.Filter(seen.Members, func(v harness.MemberView) bool { return d.ranThrough(v.Host, min(seen.To, at), at) })
	ev.Peerings = seen.Peerings
	ev.Site = seen.Site
	ev.FlawedCertificates = seen.FlawedCertificates

	changedSince := slices.ContainsFunc(ev.Effects, func(e harness.StepEffect) bool { return e.At > seen.From })
	if seen.Site == nil || changedSince || at < seen.From+inspectionTime {
		ev.FlawedCertificates = nil
		ev.Site = lists.Map(d.Site, withoutProblems)
	}
	return past
}

func withoutProblems(h harness.SiteHost) harness.SiteHost {
	h.ProblemKind = ""
	h.Impairments = ""
	return h
}

// beginOf returns the beginning of the step that had an effect. The effect itself is seen only at the step's end.
func (d *drill) beginOf(e harness.StepEffect) time.Duration {
	for i := range d.Steps {
		if s := &d.Steps[i]; s.Number == e.Step && s.Kind != harness.StepRunbook {
			return s.At
		}
	}
	return e.At
}

// ranThrough reports whether one etcd process ran on a host from one moment to another.
func (d *drill) ranThrough(host string, from, to time.Duration) bool {
	start := d.lastStartBefore(host, from)
	if start == nil || start.At < d.Gone[host] {
		return false
	}
	exited := func(e harness.HostExit) bool { return e.Host == host && e.At > start.At && e.At < to }
	poweredOff := func(p harness.PowerRecord) bool { return p.Host == host && !p.On && p.At > start.At && p.At < to }
	return !slices.ContainsFunc(d.Exits, exited) && !slices.ContainsFunc(d.Power, poweredOff)
}

// focus restricts a drill returned by asOf to host and the other hosts that match. The team may still be working on the
// remaining hosts.
func (d *drill) focus(host string, match func(host string) bool) {
	others := d.hosts(func(h string) bool { return h != host && match(h) })
	d.Hosts = append([]string{host}, others...)
	d.FlawedCertificates = lists.Filter(d.FlawedCertificates, func(c harness.FlawedCertificate) bool { return c.Host == host })
	d.Site = slices.Clone(d.Site)
	for i, h := range d.Site {
		if h.Host != host {
			d.Site[i] = withoutProblems(h)
		}
	}
}

// explain returns the first matching diagnosis among the space-separated ids, or else observed. The diagnoses run even if their
// checks passed, so they must not read their findings.
func (d *drill) explain(ids string, observed mistake) Cause {
	for _, r := range table {
		if !isAmong(r.id, ids) {
			continue
		}
		if m := r.find(d); m != nil && m != noDiagnosis {
			return d.causeOf(r.id, mistake{m.text, d.applicableRemedy(m, "every-member-serves"), cmp.Or(m.line, observed.line)})
		}
	}
	return d.causeOf("", observed)
}

func (d *drill) causeOf(id string, m mistake) Cause {
	cause := d.locate(m.line)
	cause.ID = id
	cause.Text = m.text
	cause.Remedy = m.remedy
	return cause
}

// servedAt returns when a host was first seen to serve after a moment, or else the end of the recovery.
func (d *drill) servedAt(host string, after time.Duration) time.Duration {
	c := lists.Find(d.GameDay.Checkpoints, func(c harness.Checkpoint) bool { return c.To > after && viewOf(c.Members, host).Serves })
	switch {
	case c != nil:
		return max(c.From, after)
	case d.serves(host): // the team was done before the next poll
		return d.ended() - time.Nanosecond
	}
	return d.ended()
}

// citingUpTo returns a cause whose command began no later than a moment. A diagnosis may name a later command, which is often the
// team's correction. The cause then gets the line instead.
func (d *drill) citingUpTo(at time.Duration, cause Cause, instead *line) Cause {
	if calls := d.callsOf(cause.Step, cause.Host); calls == nil || calls[0].step.At <= at {
		return cause
	}
	return d.causeOf(cause.ID, mistake{cause.Text, cause.Remedy, instead})
}
