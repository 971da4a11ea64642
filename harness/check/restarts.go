package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RestartKeepsMembers holds when the members and their data are the same after each host was powered off and on, and then all of
// them at once. (If --force-new-cluster is still in a manifest, the next restart expels every other member.)
type RestartKeepsMembers struct {
	// Host is the host on which etcd is restarted. If it is empty, all hosts are powered off and on instead.
	Host string
}

// Name returns "restart-keeps-members".
func (RestartKeepsMembers) Name() string { return "restart-keeps-members" }

// Claim returns the statement that is true if the check passes.
func (c RestartKeepsMembers) Claim() string {
	if c.Host == "" {
		return "the same members serve the same data after a power cycle of each host, and of all hosts at once"
	}
	return "a later restart of etcd on " + c.Host + " does not change the member list"
}

// Needs returns the post-recovery test restart-every-host, or restart-member(HOST).
func (c RestartKeepsMembers) Needs() []harness.TrialSpec {
	if c.Host == "" {
		return []harness.TrialSpec{{Name: "restart-every-host"}}
	}
	return []harness.TrialSpec{{Name: "restart-member", Host: c.Host}}
}

// Judge compares each member's view after the restart with its view before. A member that did not answer before proves
// nothing.
func (c RestartKeepsMembers) Judge(ev *harness.Evidence) harness.Result {
	t, ok := ev.Trial(c.Needs()[0])
	if !ok {
		return notSeen("the test was skipped: %s", t.Reason)
	}
	if c.Host == "" {
		return judgeAllRestarts(ev, t)
	}
	if !slices.Contains(t.Struck, c.Host) {
		return notSeen("no restart of etcd on %s was observed", c.Host)
	}

	before, missing := finalViews(ev, ev.Hosts)
	for _, e := range t.Exits {
		if _, hasView := viewOf(before, e.Host); hasView && e.Host != c.Host {
			return violated(nil, "after a restart of %s, etcd on %s %s", c.Host, e.Host, e.EtcdExit)
		}
	}

	d, mayBeLate := delayOfPending(ev, t)
	mayBeElecting := t.PendingFor > 0 && d.ExplainsElection(ev.ElectionTimeout)
	var wrong []string
	for _, was := range before {
		switch is, asked := viewOf(t.Told, was.Host); {
		case !asked:
			missing = append(missing, was.Host+" was not queried after the restart")
		case is.Error != "" && (mayBeLate || mayBeElecting):
			missing = append(missing, perhapsBecause(d, was.Host+" did not respond in time after the restart").Detail)
		case is.Error != "":
			wrong = append(wrong, fmt.Sprintf("%s no longer responds after the restart: %s", was.Host, is.Error))
		case is.Membership() != was.Membership():
			wrong = append(wrong, fmt.Sprintf("%s lists %s, but before the restart it listed %s", was.Host, is.Membership(), was.Membership()))
		}
	}

	lostWrites := t.Read && t.Found < t.Acked // a silent member does not put that in doubt
	failed := writesFailed(ev, t, "after a restart of etcd on "+c.Host)
	if failed != nil && len(wrong) == 0 && (len(missing) == 0 || lostWrites) {
		return *failed
	}
	return conclude(wrong, missing, "after a restart of etcd on %s the members are the same", c.Host)
}

// judgeAllRestarts evaluates the restarts of all hosts.
func judgeAllRestarts(ev *harness.Evidence, t harness.TrialRecord) harness.Result {
	want := len(ev.Hosts) + 1
	if len(ev.Hosts) == 1 {
		want = 1
	}

	at := t.Begun
	for _, r := range t.Restarts {
		if r.Differs != "" {
			detail := fmt.Sprintf("after %s went off and on in a simulated power failure, %s", strings.Join(r.Hosts, ", "), r.Differs)
			d := delayOfCluster(ev, at, at+r.Took)
			if d.ExplainsElection(ev.ElectionTimeout) || (t.PendingFor > 0 && d.ExplainsDeadline()) {
				return perhapsBecause(d, detail)
			}
			return violated(nil, "%s", detail)
		}
		at += r.Took
	}
	if len(t.Restarts) < want {
		return notSeen("%d of %d restarts were observed", len(t.Restarts), want)
	}

	for _, host := range ev.Hosts {
		was, known := hashOf(t.HashesBefore, host)
		is, seen := hashOf(t.HashesAfter, host)
		isBehind := known && is.Reached != 0 && is.Reached < is.Revision
		switch {
		case isBehind && !delayInTrial(ev, t).ExplainsTimeout():
			return violated(nil, "%s was at revision %d before the restarts, and is only at %d after them", host, is.Revision, is.Reached)
		case !known || !seen || was.CompactRevision != is.CompactRevision:
			return notSeen("cannot determine whether %s has the same data after the restarts: %s",
				host, cmp.Or(was.Error, is.Error, "its hashes cannot be compared"))
		case was.Hash != is.Hash:
			return violated(nil, "at revision %d %s had hash %08x before the restarts, and has %08x after them", is.Revision, host, was.Hash, is.Hash)
		}
	}

	if failed := writesFailed(ev, t, "after the restarts"); failed != nil {
		return *failed
	}
	return held("after a power cycle of %s, the same members serve requests", strings.Join(ev.Hosts, ", "))
}

// hashOf returns the hash of one host's member; ok is false if it is not known.
func hashOf(hashes []harness.MemberHash, host string) (h harness.MemberHash, ok bool) {
	h, ok = find(hashes, func(h harness.MemberHash) bool { return h.Host == host })
	return h, ok && h.Error == ""
}
