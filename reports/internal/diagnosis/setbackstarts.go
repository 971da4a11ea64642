package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// The diagnoses that can explain the outcome of a start.
const (
	ofAnyStart = " manifest-wrong unit-not-reloaded empty-cluster certificate-flawed " // even if the member serves
	ofForce    = " force-new-cluster-left forced-with-quorum "
	ofBadData  = " started-during-restore wal-not-restored old-log-kept restored-elsewhere joined-as-new old-data-kept member-not-replaced member-not-added "
	ofExit     = ofBadData + "unit-not-reloaded disk-still-full permission-denied data-files-deleted temporary-etcd-left peer-url-wrong etcd-exits certificate-flawed"
	ofDiscard  = ofAnyStart + ofForce + ofBadData + "separate-clusters restored-as-one-member restored-apart "
	ofSilence  = ofDiscard + "peer-url-wrong other-cluster quorum-not-regained"
)

// startupTime is how long a member may take to serve, or to recover from an exit on its own, before that counts as a setback.
const startupTime = 5 * time.Second

// attempt is a start of etcd that the team brought about, with the automatic restarts that followed it.
type attempt struct {
	harness.HostStart
	changed time.Duration // when the team next changed the host's files or the membership; no later than until
	until   time.Duration // the attempt was ended from outside
	next    time.Duration // the next attempt on this host began, or the recovery ended
}

// attempts returns the attempts on all hosts, in order. A start before the team's first change is the supervisor's, even if it was
// not recorded as such.
func (d *drill) attempts() (all []attempt) {
	first := lists.Find(d.Steps, func(s harness.StepRecord) bool {
		awaitsTeam := s.By == "" && s.Host == ""
		return !awaitsTeam && !s.Looks && endOfStep(&s) >= d.began
	})
	if first == nil {
		return nil
	}
	for _, s := range d.Starts {
		if s.At < max(d.began, first.At) || s.At >= d.ended() || s.EtcdStart == nil || s.ByHand {
			continue
		}
		previous := last(all, func(a attempt) bool { return a.Host == s.Host })
		if s.Unasked && !d.restartsOnChange(s, previous != nil) {
			continue
		}
		if previous != nil {
			previous.next = s.At
		}
		all = append(all, attempt{HostStart: s, next: d.ended()})
	}

	for i := range all {
		all[i].until = d.endOf(all[i])
		all[i].changed = d.nextChange(all[i])
	}
	return all
}

// restartsOnChange reports whether s is the first automatic restart after a change by the team. Until the team has tried to
// start etcd, only data changes count, because an etcd that has been crash-looping since the disaster also picks up half-edited
// settings.
func (d *drill) restartsOnChange(s harness.HostStart, tried bool) bool {
	before := cmp.Or(d.lastStartBefore(s.Host, s.At), &harness.HostStart{})
	return slices.ContainsFunc(d.Effects, func(e harness.StepEffect) bool {
		counts := e.Object == harness.ObjectData || (tried && e.Object != harness.ObjectMember)
		return counts && e.Host == s.Host && before.At < d.beginOf(e) && e.At < s.At
	})
}

// endOf returns when an attempt was ended by a stop, the removal of its member, a further fault, or the next attempt.
func (d *drill) endOf(a attempt) time.Duration {
	ends := []time.Duration{a.next}
	for _, e := range d.Exits {
		if e.Host == a.Host && e.Asked {
			ends = append(ends, e.At)
		}
	}
	for _, e := range d.Effects {
		if e.Host == a.Host && isMemberRemoval(e) {
			ends = append(ends, d.beginOf(e))
		}
	}
	for _, f := range d.Faults {
		ends = append(ends, f.At)
	}
	return slices.Min(lists.Filter(ends, func(at time.Duration) bool { return at >= a.At }))
}

func (d *drill) nextChange(a attempt) time.Duration {
	for _, e := range d.Effects {
		if at := d.beginOf(e); at > a.At && (e.Host == a.Host || e.Object == harness.ObjectMember) {
			return min(at, a.until)
		}
	}
	return a.until
}

// failedStarts returns a setback for each attempt that made no progress.
func (d *drill) failedStarts() (found []Setback) {
	for _, a := range d.attempts() {
		if d.isPlainRestart(a) {
			continue
		}
		for _, judge := range []func(attempt) *Setback{d.exitsOf, d.silenceOf, d.discardOf, d.flawOf} {
			if s := judge(a); s != nil {
				found = append(found, d.afterItsCommand(*s, a))
				break
			}
		}
	}
	return found
}

// afterItsCommand returns an attempt's setback so that it does not begin before its command. If a later mistake on another host
// explains it, the member was only waiting for that host until then.
func (d *drill) afterItsCommand(s Setback, a attempt) Setback {
	calls := d.callsOf(s.Step, s.Host)
	if calls != nil && s.Host != a.Host && s.Kind != KindExits {
		s.From = min(max(s.From, calls[0].step.At), s.To)
	}
	s.Cause = d.citingUpTo(s.From, s.Cause, d.commandOf(a))
	return s
}

// commandOf returns the line that triggered an attempt.
func (d *drill) commandOf(a attempt) *line {
	if a.Unasked {
		return d.lineOf(last(d.Effects, func(e harness.StepEffect) bool { return e.Host == a.Host && e.At < a.At }))
	}
	return d.during(a.Host, a.At, starts)
}

// exitsOf returns the setback of an etcd that exited by itself, or nil.
func (d *drill) exitsOf(a attempt) *Setback {
	exits := lists.Filter(d.Exits, func(e harness.HostExit) bool {
		return e.Host == a.Host && e.At >= a.At && e.At < a.until && !e.Asked && e.Signal == ""
	})
	if exits == nil || exits[0].At > a.changed {
		return nil
	}
	restart := d.lastStartBefore(a.Host, a.until)
	served := d.servedAt(a.Host, restart.At)
	recovered := restart.At > exits[len(exits)-1].At && served < a.until
	if recovered && restart.At < a.changed && len(exits) == 1 {
		return nil // transient, as when a peer has not yet applied the member add
	}

	past := d.asOf(a.changed)
	past.After = lists.Filter(past.After, func(v harness.MemberView) bool { return v.Host != a.Host })
	past.focus(a.Host, past.serves)
	if a.Unasked && a.Data != harness.NoData { // the diagnoses explain only the exits after a start by the recovery
		start := last(past.Starts, func(s harness.HostStart) bool { return s.Host == a.Host && s.At == a.At })
		start.EtcdStart = new(*a.EtcdStart)
		start.Unasked = false
	}
	cause := past.explain(ofExit, mistake{
		fmt.Sprintf("etcd on %s exits: %s", a.Host, quote(cmp.Or(past.lastWords(a.Host), exits[0].Words, exits[0].String()))),
		"Find the cause in etcd's log, and fix it before you start etcd again.", d.commandOf(a),
	})
	if cause.ID == "disk-still-full" { // the team may free the space later, so the mistake is the early start
		cause = d.causeOf(cause.ID, mistake{fmt.Sprintf("etcd on %s was started while its disk was still full.", a.Host), cause.Remedy, d.commandOf(a)})
	}

	to := a.next
	if recovered {
		to = restart.At
	}
	s := d.setback(KindExits, cause, a.Host, a.At, to)
	s.Count = len(exits)
	return &s
}

// silenceOf returns the setback of an etcd that ran but never served, or nil.
func (d *drill) silenceOf(a attempt) *Setback {
	polled := func(c harness.Checkpoint) bool { return c.From < a.until && min(c.To, a.until) > a.At+startupTime }
	if !slices.ContainsFunc(d.GameDay.Checkpoints, polled) || d.servedAt(a.Host, a.At) < a.until {
		return nil
	}

	past := d.asOf(a.changed)
	past.focus(a.Host, past.runs)
	ids := ofSilence
	if d.keptQuorum() { // otherwise the team may still be on its way to the other hosts
		ids += " restored-on-some"
	}
	cause := past.explain(ids, mistake{
		fmt.Sprintf("etcd on %s was started, but never served requests.", a.Host),
		"Read etcd's log after a start: it names the peers that the member cannot reach, and why.", d.commandOf(a),
	})
	member := past.memberOn(a.Host)
	waits := 2*len(past.Hosts) <= len(d.BornHosts) || (member != nil && member.Learner)
	if cause.ID == "" && waits {
		return nil
	}

	s := d.setback(KindNotServing, cause, a.Host, a.At, a.next)
	s.vague = cause.ID == "" || cause.ID == "other-cluster"
	return &s
}

// discardOf returns the setback of a new cluster whose data the team replaced again, or nil.
func (d *drill) discardOf(a attempt) *Setback {
	redone := lists.Find(d.Starts, func(s harness.HostStart) bool {
		replaced := s.EtcdStart != nil && !s.ByHand && (s.Data == harness.NoData || s.Data == harness.OtherData)
		return replaced && s.Host == a.Host && s.At >= a.next
	})
	if redone == nil || !a.BeginsAnew() || d.faultBetween(a.At, redone.At) {
		return nil
	}

	past := d.asOf(a.changed)
	past.focus(a.Host, past.runs)
	observed := mistake{
		fmt.Sprintf("A new cluster was started on %s, and its data was later replaced.", a.Host),
		"Agree on the source of the data before you start a member.", d.commandOf(a),
	}
	if restore := past.restoreOn(a.Host); restore != nil && a.Data == harness.OtherData {
		backup, _ := restoredPaths(restore)
		observed = mistake{
			fmt.Sprintf("etcd on %s was started from %s, and that restore was later discarded.", a.Host, cmp.Or(backup, "a backup")),
			"Before a restore, check its flags, and compare the backups' times and revisions with the time of the incident.", restore,
		}
	}
	s := d.setback(KindRework, past.explain(ofDiscard, observed), a.Host, a.At, redone.At)
	s.vague = s.ID == ""
	return &s
}

// flawOf returns the setback of a start that worked, but did harm or could not help; or nil.
func (d *drill) flawOf(a attempt) *Setback {
	past := d.asOf(a.changed)
	past.focus(a.Host, past.serves)
	// etcd reads its certificates for each connection, so a team may also renew them after a start.
	past.FlawedCertificates = lists.Filter(past.FlawedCertificates, func(c harness.FlawedCertificate) bool { return c.Flaw != harness.FlawExpired })
	ids := ofAnyStart
	if a.Forced {
		ids += ofForce
	}
	if a.Data == harness.NoData && !a.Joins { // the reasons for an empty cluster
		ids += "started-during-restore wal-not-restored old-log-kept restored-elsewhere"
	}

	cause := past.explain(ids, mistake{line: d.commandOf(a)})
	keepsDamage := d.Witnesses > 0 && d.isVictim(a.Host) && past.hasOldData(a.Host)
	if cause.ID == "" && keepsDamage {
		cause = d.causeOf("damaged-member-kept", *past.stillDamaged(a.Host))
	}
	if cause.ID == "" {
		return nil
	}
	s := d.setback(KindRework, cause, a.Host, a.At, a.next)
	s.Open = false // not every correction needs a start; withUnresolved knows whether it lasted
	return &s
}

func (d *drill) isVictim(host string) bool {
	return d.Victims != nil && slices.Contains(d.Victims.Hosts, host)
}

// faultBetween reports whether a fault was injected between two moments.
func (d *drill) faultBetween(from, to time.Duration) bool {
	return slices.ContainsFunc(d.Faults, func(f harness.FaultRecord) bool { return f.At+f.Took >= from && f.At <= to })
}
