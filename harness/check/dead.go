package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// DeadStayOut holds when the cluster rejects lost hosts that are powered on again with their old disks: none of them serves
// requests, and the recovered cluster is unaffected. Otherwise the outcome names the observed behaviour.
//
// It applies where hosts with new names replace the lost ones, which keep their disks. If a new host gets the old name
// and address, the two cannot be on at once, and nothing can come back.
type DeadStayOut struct {
	// OnlyHarm allows the lost hosts to serve, as long as the recovered cluster is unaffected. NoSplitBrain checks the rest.
	OnlyHarm bool `json:",omitempty"`
}

// The outcomes that DeadStayOut distinguishes.
const (
	OutcomeRefused      = "refused"
	OutcomeRejoined     = "rejoined"      // a lost host that was never removed from the members
	OutcomeServingApart = "serving-apart" // the old majority serves at its old addresses
	OutcomeHarmed       = "harmed"        // the recovered cluster was harmed, but none of its members was captured
	OutcomeCaptured     = "captured"      // a member of the recovered cluster was pulled back into the old one
)

var powerOnTheDead = harness.TrialSpec{Name: "power-on-the-dead"}

// Name returns "dead-stay-out".
func (DeadStayOut) Name() string { return "dead-stay-out" }

// Claim returns the statement that is true if the check passes.
func (c DeadStayOut) Claim() string {
	if c.OnlyHarm {
		return "lost hosts that are powered on again with their old disks do not harm the recovered cluster"
	}
	return "lost hosts that are powered on again with their old disks neither serve clients nor harm the recovered cluster"
}

// Needs returns the post-recovery test power-on-the-dead.
func (DeadStayOut) Needs() []harness.TrialSpec { return []harness.TrialSpec{powerOnTheDead} }

// Judge looks for the worst outcome first. It returns Held only if each lost host was seen to be refused.
func (c DeadStayOut) Judge(ev *harness.Evidence) harness.Result {
	t, ok := ev.Trial(powerOnTheDead)
	if replaced := replacedHosts(ev); !ok && len(replaced) > 0 {
		return held("%s: a new machine has taken over the name and address, and the old member is no longer listed", strings.Join(replaced, ", "))
	}
	if !ok {
		return notSeen("the test was skipped: %s", t.Reason)
	}
	if t.Return == nil || len(t.Struck) == 0 {
		return notSeen("the evidence does not record which lost hosts were powered on")
	}

	back := *t.Return
	captures := capturedMembers(ev, t, back)
	harm := slices.Concat(captures, otherFailures(t, back))
	silent := silencedMembers(t, back)
	if d, mayBeLate := delayOfPending(ev, t); !mayBeLate && (!d.MayHaveStalled() || !d.ExplainsTimeout()) {
		harm = append(harm, silent...)
	}
	apart := describeSplitBrain(back)

	switch {
	case len(captures) > 0:
		return withOutcome(OutcomeCaptured, violated(slices.Concat(harm, apart), "%s", harm[0]))
	case len(harm) > 0:
		return withOutcome(OutcomeHarmed, violated(slices.Concat(harm, apart), "%s", harm[0]))
	case c.OnlyHarm:
		return judgeUnharmed(ev, t, silent)
	case haveRejoined(back):
		return withOutcome(OutcomeRejoined, violated(apart, "a lost host that came back is still a member of the recovered cluster: %s", strings.Join(apart, "; ")))
	case len(apart) > 0:
		return withOutcome(OutcomeServingApart, violated(apart, "split brain: a majority of the old cluster serves clients at the old addresses: %s",
			strings.Join(apart, "; ")))
	}

	if missing := slices.Concat(missingObservations(ev, t, back), missingRefusals(ev, t, back), silent); len(missing) > 0 {
		return notSeen("%s", strings.Join(missing, "; "))
	}
	if failed := writesFailed(ev, t, "with the lost hosts back"); failed != nil {
		if failed.Verdict == harness.Violated {
			failed.Outcome = OutcomeHarmed
		}
		return *failed
	}

	var refused []string
	for _, d := range back.Dead {
		if d.Exits > 0 {
			refused = append(refused, describeExits(d))
		} else {
			refused = append(refused, d.Host+" has no leader")
		}
	}
	return withOutcome(OutcomeRefused, held("observed for %.1f s: %s; all %d writes during that time were acknowledged and read back",
		back.Watched.Seconds(), strings.Join(refused, ", "), t.Sent))
}

// judgeUnharmed concludes DeadStayOut with OnlyHarm, once no harm was found. silent are the members that did not respond on a busy
// machine.
func judgeUnharmed(ev *harness.Evidence, t harness.TrialRecord, silent []string) harness.Result {
	missing := append(missingObservations(ev, t, *t.Return), silent...)
	for _, host := range t.Struck {
		if d, seen := find(t.Return.Dead, func(d harness.DeadHost) bool { return d.Host == host }); !seen || d.Starts == 0 {
			missing = append(missing, "etcd on "+host+" was not observed starting")
		}
	}
	if len(missing) > 0 {
		return notSeen("%s", strings.Join(missing, "; "))
	}
	if failed := writesFailed(ev, t, "with the lost hosts back"); failed != nil {
		return *failed
	}
	return held("observed for %.1f s after %s came back: the members stayed the same, and all %d writes were acknowledged and read back",
		t.Return.Watched.Seconds(), words.And(t.Struck), t.Sent)
}

// replacedHosts returns the affected hosts if none of them can come back, because a manual recovery gave their names to new
// machines and removed the old members.
func replacedHosts(ev *harness.Evidence) (hosts []string) {
	began, _ := ev.At(harness.ProcedureBegan)
	views, missing := finalViews(ev, ev.Hosts)
	if len(missing) > 0 {
		return nil
	}

	for _, f := range ev.Faults {
		for _, host := range f.Hosts {
			gone, ok := ev.Gone[host]
			hasNewMachine := ok && gone >= began && slices.Contains(ev.Hosts, host)
			was, _ := viewOf(ev.Before, host)
			memberIsRemoved := was.MemberID != 0 && !isListed(views, was.MemberID)
			if !hasNewMachine || !memberIsRemoved {
				return nil
			}
			hosts = append(hosts, host)
		}
	}
	return hosts
}

func isListed(views []harness.MemberView, member uint64) bool {
	return slices.ContainsFunc(views, func(v harness.MemberView) bool { return v.Lists(member) })
}

func withOutcome(outcome string, r harness.Result) harness.Result {
	r.Outcome = outcome
	return r
}

// haveRejoined reports whether the recovered cluster had listed every lost host that served.
func haveRejoined(back harness.Return) bool {
	for _, d := range back.Dead {
		listsIt := func(v harness.MemberView) bool {
			return v.Error == "" && v.ClusterID == d.View.ClusterID && v.Lists(d.View.MemberID)
		}
		if d.Served && !slices.ContainsFunc(back.Before, listsIt) {
			return false
		}
	}
	return slices.ContainsFunc(back.Dead, func(d harness.DeadHost) bool { return d.Served })
}

// capturedMembers lists the members of the recovered cluster that took part in another one: they list other members, followed a
// leader that they do not list, or hold its writes.
func capturedMembers(ev *harness.Evidence, t harness.TrialRecord, back harness.Return) (wrong []string) {
	for _, was := range back.Before {
		is, asked := viewOf(t.Told, was.Host)
		answeredBothTimes := was.Error == "" && asked && is.Error == ""
		if answeredBothTimes && is.Membership() != was.Membership() {
			wrong = append(wrong, fmt.Sprintf("%s was pulled back into the old cluster: it lists %s, but previously listed %s",
				was.Host, is.Membership(), was.Membership()))
		}
	}
	for _, f := range back.Followed {
		wrong = append(wrong, fmt.Sprintf("%s was pulled back into the old cluster: in term %d it followed %s, which is not in its member list", f.Host, f.Term, nameOf(f.Leader, ev, back)))
	}
	for _, held := range back.Copies {
		if held.Foreign > 0 {
			wrong = append(wrong, fmt.Sprintf("%s was pulled back into the old cluster: it holds %d of the %d writes that the lost hosts acknowledged", held.Host, held.Foreign, back.Acked))
		}
	}
	return wrong
}

// nameOf returns a member's ID with the name of its host, if a host reported that ID before the fault or when it was back.
func nameOf(member uint64, ev *harness.Evidence, back harness.Return) string {
	views := slices.Clone(ev.Before)
	for _, d := range back.Dead {
		views = append(views, d.View)
	}
	if v, ok := find(views, func(v harness.MemberView) bool { return v.Error == "" && v.MemberID == member }); ok {
		return fmt.Sprintf("%s (%016x)", v.Host, member)
	}
	return fmt.Sprintf("%016x", member)
}

// silencedMembers lists the members that no longer answer or serve.
func silencedMembers(t harness.TrialRecord, back harness.Return) (wrong []string) {
	for _, was := range back.Before {
		switch is, asked := viewOf(t.Told, was.Host); {
		case was.Error != "" || !asked:
			// There is nothing to compare. missingObservations reports that.
		case is.Error != "":
			wrong = append(wrong, fmt.Sprintf("%s no longer responds: %s", was.Host, is.Error))
		case was.Serves && !is.Serves:
			wrong = append(wrong, fmt.Sprintf("%s no longer serves requests: %s", was.Host, is.ServeError))
		}
	}
	return wrong
}

// otherFailures lists etcd exits and missing writes in the recovered cluster.
func otherFailures(t harness.TrialRecord, back harness.Return) (wrong []string) {
	for _, e := range t.Exits {
		wrong = append(wrong, fmt.Sprintf("etcd on %s %s after the lost hosts came back", e.Host, e.EtcdExit))
	}
	for _, held := range back.Copies {
		if held.Error == "" && held.Found < t.Acked {
			wrong = append(wrong, fmt.Sprintf("%s holds %d of the %d writes that the recovered cluster acknowledged after the lost hosts came back", held.Host, held.Found, t.Acked))
		}
	}
	return wrong
}

// describeSplitBrain describes the lost hosts that served, and the writes that they acknowledged.
func describeSplitBrain(back harness.Return) (wrong []string) {
	var served []string
	as := ""
	for _, d := range back.Dead {
		if d.Served {
			served = append(served, d.Host)
			as = d.View.Membership()
		}
	}
	if len(served) > 0 {
		wrong = append(wrong, fmt.Sprintf("%s served linearizable reads, with the member list %s", strings.Join(served, ", "), as))
	}
	if back.Acked > 0 {
		wrong = append(wrong, fmt.Sprintf("the lost hosts acknowledged %d of %d writes, and %d were read back", back.Acked, back.Sent, back.Found))
	}
	return wrong
}

// missingObservations lists the missing observations of the recovered cluster.
func missingObservations(ev *harness.Evidence, t harness.TrialRecord, back harness.Return) (missing []string) {
	for _, host := range ev.Hosts {
		if was, asked := viewOf(back.Before, host); !asked || was.Error != "" || !was.Serves {
			missing = append(missing, host+" was not serving requests before the lost hosts came back")
		}
		if _, asked := viewOf(t.Told, host); !asked {
			missing = append(missing, host+" was not queried after the lost hosts came back")
		}
		switch held, read := find(back.Copies, func(c harness.Copy) bool { return c.Host == host }); {
		case !read:
			missing = append(missing, "the data of "+host+" was not read")
		case held.Error != "":
			missing = append(missing, fmt.Sprintf("the data of %s could not be read: %s", host, held.Error))
		}
	}
	return missing
}

// missingRefusals lists the lost hosts that were not seen to be refused. A host is refused if it was off, its etcd was started,
// and that etcd was expelled or has no leader. If this machine stalled during the post-recovery test, a leader may yet be
// elected.
func missingRefusals(ev *harness.Evidence, t harness.TrialRecord, back harness.Return) (missing []string) {
	for _, host := range ev.BornHosts {
		if _, gone := ev.Gone[host]; !gone && !slices.Contains(ev.Hosts, host) && !slices.Contains(t.Struck, host) {
			missing = append(missing, host+" was not powered on")
		}
	}

	inTrial := delayInTrial(ev, t)
	for _, host := range t.Struck {
		switch d, seen := find(back.Dead, func(d harness.DeadHost) bool { return d.Host == host }); {
		case !seen || d.Starts == 0:
			missing = append(missing, "etcd on "+host+" was not observed starting")
		case wasExpelled(ev, back, d):
			// The host was refused, as it should be.
		case d.Exits > 0:
			missing = append(missing, describeExits(d)+", which does not prove that the cluster rejected the member")
		case d.View.Error != "":
			missing = append(missing, fmt.Sprintf("etcd on %s neither exited nor responded: %s", host, d.View.Error))
		case d.View.Leader != 0:
			missing = append(missing, fmt.Sprintf("%s does not serve requests, although it follows leader %016x", host, d.View.Leader))
		case inTrial.MayHaveStalled():
			missing = append(missing, perhapsBecause(inTrial, host+" has no leader").Detail)
		}
	}
	return missing
}

// wasExpelled reports whether etcd ended because the other members had removed it. It exits with status 0 then, and if it is
// started again, it may exit with status 1 before it serves (both seen with 3.7.3). Status 1 has other causes too, so it
// counts only if the recovered cluster is known not to list the member.
func wasExpelled(ev *harness.Evidence, back harness.Return, d harness.DeadHost) bool {
	exitedWithStatus := d.Exits != 0 && d.Last != nil && d.Last.Signal == ""
	if !exitedWithStatus || d.View.Leader != 0 {
		return false
	}

	was, asked := viewOf(ev.Before, d.Host)
	idIsKnown := asked && was.Error == ""
	allAnswered := len(back.Before) > 0 && !slices.ContainsFunc(back.Before, func(v harness.MemberView) bool { return v.Error != "" })
	unlisted := idIsKnown && allAnswered && !isListed(back.Before, was.MemberID)
	return d.Last.Code == 0 || (d.Last.Code == 1 && unlisted)
}

// describeExits says how often the etcd of a lost host ended, and how it ended last.
func describeExits(d harness.DeadHost) string {
	text := fmt.Sprintf("etcd on %s exited %d times", d.Host, d.Exits)
	if d.Last != nil {
		text += ", and the last time it " + d.Last.String()
	}
	return text
}
