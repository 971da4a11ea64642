package diagnosis

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// EffectPlaces returns a function that maps an effect to the runbook location that caused it, or to "" if that is unknown.
func EffectPlaces(ev *harness.Evidence) func(harness.StepEffect) string {
	d := newDrill(ev, nil, nil)
	return func(e harness.StepEffect) string { return d.locate(d.editor(&e)).Place }
}

// MadeAnew reports whether a data directory's owner or mode changed only because a restore, a move or a copy recreated it.
func MadeAnew(ev *harness.Evidence, e harness.StepEffect) bool {
	if e.Object != harness.ObjectData || (e.Change != harness.ChangeOwner && e.Change != harness.ChangeMode) {
		return false
	}
	makes := either(restores, fills(e.Name))
	l := newDrill(ev, nil, nil).lineOf(&e, ableTo(e), makes)
	return l != nil && makes(l)
}

// StoppedBy returns the location of the line that stopped a host's etcd, if nothing has tried to start it since; or "".
func StoppedBy(ev *harness.Evidence, host string) string {
	d := newDrill(ev, nil, nil)
	exit := d.lastExit(host)
	if exit == nil || !exit.Asked || exit.At < max(d.began, d.Gone[host]) || d.runs(host) {
		return ""
	}
	l := d.during(host, exit.At, stops)
	manifest := last(d.Effects, func(e harness.StepEffect) bool { return e.Host == host && isEtcdManifest(e) })
	asksStart := func(c harness.SupervisorCall) bool {
		return c.Host == host && c.At > exit.At && (c.Kind == harness.CallStart || c.Kind == harness.CallRestart)
	}
	boots := func(p harness.PowerRecord) bool { return p.Host == host && p.At > exit.At && p.On }
	if (manifest != nil && manifest.Change != harness.ChangeRemoved) || lastOf(d.after(l), starts) != nil ||
		slices.ContainsFunc(d.SupervisorCalls, asksStart) || slices.ContainsFunc(d.Power, boots) {
		return ""
	}
	return d.locate(l).Place
}

// KeptQuorum reports whether the faults spared the keys and a majority of the members.
func KeptQuorum(ev *harness.Evidence) bool { return (&drill{Evidence: ev}).keptQuorum() }
