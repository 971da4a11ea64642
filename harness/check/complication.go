package check

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ComplicationStruck is the precondition of a drill with a complication.
type ComplicationStruck struct{ none }

// Name returns "complication-struck".
func (ComplicationStruck) Name() string { return "complication-struck" }

// Claim returns the statement that is true if the check passes.
func (ComplicationStruck) Claim() string {
	return "the complication was in effect when the recovery began"
}

// Judge reads the record of the complication.
func (ComplicationStruck) Judge(ev *harness.Evidence) harness.Result {
	c := ev.Complication
	switch began, ok := ev.At(harness.ProcedureBegan); {
	case c == nil:
		return notSeen("the drill had no complication")
	case !ok:
		return notSeen("the procedure never started")
	case c.At == 0 || c.At > began:
		return notSeen("%s did not take effect: %s", c.Name, c.Text)
	}
	return held("%s", c.Text)
}

// isHitByComplication reports whether a complication has affected this backup, or another of the same run.
func isHitByComplication(ev *harness.Evidence, b harness.Backup) bool {
	return ev.Complication != nil && slices.ContainsFunc(ev.Backups, func(hit harness.Backup) bool {
		return hit.Name == ev.Complication.Backup && hit.SameRun(b)
	})
}

// withoutAbsent removes a host that a complication made unavailable from the member lists and from the expected hosts,
// because a recovery may either remove its member or keep it for later.
func withoutAbsent(ev *harness.Evidence, hosts []string) (*harness.Evidence, []string) {
	if ev.Complication == nil || !ev.Complication.Absent {
		return ev, hosts
	}
	absent := ev.Complication.Host
	at, _ := find(ev.Site, func(h harness.SiteHost) bool { return h.Host == absent })

	rest := *ev
	rest.After = slices.Clone(ev.After)
	for i, v := range rest.After {
		rest.After[i].Members = slices.DeleteFunc(slices.Clone(v.Members), func(m harness.Member) bool {
			isUnstartedThere := m.Name == "" && slices.Contains(m.PeerURLs, at.PeerURL)
			return m.Name == memberOn(ev, absent) || isUnstartedThere
		})
	}
	return &rest, slices.DeleteFunc(hosts, func(host string) bool { return host == absent })
}
