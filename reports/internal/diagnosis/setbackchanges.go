package diagnosis

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// WithEffect returns those of a game day's steps that changed something.
func WithEffect(ev *harness.Evidence, steps []harness.StepRecord) []harness.StepRecord {
	d := newDrill(ev, nil, nil)
	changed := func(s harness.StepRecord) bool {
		calls := d.callsOf(s.Number, s.Host)
		return calls != nil && d.changedSomething(calls[0].step)
	}
	return lists.Filter(steps, changed)
}

// teamEffects returns the effects since the recovery began, without the files that etcd created itself when it started without data.
func (d *drill) teamEffects() []harness.StepEffect {
	return lists.Filter(d.Effects, func(e harness.StepEffect) bool {
		startedEmpty := func(s harness.HostStart) bool {
			return s.Host == e.Host && s.EtcdStart != nil && s.Data == harness.NoData && d.beginOf(e) <= s.At && s.At <= e.At
		}
		createdData := e.Object == harness.ObjectData && e.Change == harness.ChangeCreated
		return e.At >= d.began && (!createdData || !slices.ContainsFunc(d.Starts, startedEmpty))
	})
}

// isPlainRestart reports whether an attempt started etcd as the disaster had left it, and so could only show the disaster again.
// A member that serves without its data is a change.
func (d *drill) isPlainRestart(a attempt) bool {
	servedEmpty := a.Data == harness.NoData && d.servedAt(a.Host, a.At) < a.until
	if a.Forced || a.Data == harness.OtherData || servedEmpty {
		return false
	}
	return !slices.ContainsFunc(d.teamEffects(), func(e harness.StepEffect) bool {
		return d.beginOf(e) <= a.At && (e.Host == a.Host || e.Object == harness.ObjectMember)
	})
}

// changedSomething reports whether a step, or a step that it ran, changed etcd's files or members, left etcd stopped, or started
// it in a new state.
func (d *drill) changedSomething(outer *harness.StepRecord) bool {
	effects := d.teamEffects()
	attempts := d.attempts()
	return slices.ContainsFunc(d.teamSteps(), func(s *harness.StepRecord) bool {
		if s != outer && !encloses(outer, s) {
			return false
		}
		during := func(host string, at time.Duration) bool { return host == s.Host && s.At <= at && at <= endOfStep(s) }
		staysStopped := func(e harness.HostExit) bool { return e.Asked && during(e.Host, e.At) && !d.isRestart(e, s) }
		return slices.ContainsFunc(effects, func(e harness.StepEffect) bool { return e.Step == s.Number }) ||
			slices.ContainsFunc(d.Exits, staysStopped) ||
			slices.ContainsFunc(attempts, func(a attempt) bool { return during(a.Host, a.At) && !d.isPlainRestart(a) })
	})
}

// isRestart reports whether the step that stopped etcd also started it again. With --no-block, the start may follow the step.
func (d *drill) isRestart(e harness.HostExit, step *harness.StepRecord) bool {
	restarts := lastOf(d.callsOf(step.Number, step.Host), does(harness.ActionRestart)) != nil
	return slices.ContainsFunc(d.Starts, func(s harness.HostStart) bool {
		return s.Host == e.Host && s.At >= e.At && (restarts || s.At <= endOfStep(step))
	})
}
