package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// QuotaWasExceeded is the precondition of a recovery from a full quota. A drill with this check reduces the members' quota:
// see harness.ReducedQuota.
type QuotaWasExceeded struct{ none }

// Name returns "quota-was-exceeded".
func (QuotaWasExceeded) Name() string { return "quota-was-exceeded" }

// Claim returns the statement that is true if the check passes.
func (QuotaWasExceeded) Claim() string {
	return "when the recovery began, the databases filled their quota, and etcd had raised the alarm NOSPACE"
}

// Judge reads the members' status from before the recovery. It ignores members that have a larger quota than others.
func (QuotaWasExceeded) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.QuotaStruck) == 0 {
		return notSeen("the members were not queried between the fault and the recovery")
	}
	first := ev.QuotaStruck[0]
	for _, v := range ev.QuotaStruck {
		if v.Error != "" || v.Quota <= 0 {
			return notSeen("the database size or the quota of %s was unknown when the recovery began", v.Host)
		}
		if v.Quota < first.Quota {
			first = v
		}
	}

	for _, v := range ev.QuotaStruck {
		if v.Quota == first.Quota && !settings.IsFull(v.DBSize, v.Quota) {
			return notSeen("the database of %s used only %d%% of its quota when the recovery began", v.Host, 100*v.DBSize/v.Quota)
		}
	}
	if !slices.ContainsFunc(first.Alarms, func(alarm string) bool { return strings.HasPrefix(alarm, "NOSPACE") }) {
		return notSeen("%s reported no NOSPACE alarm when the recovery began", first.Host)
	}
	if host := refilledByClients(ev); host != "" {
		return notSeen("the history was compacted, but the drill's own clients filled the reduced quota of %s again", host)
	}

	if host, value := raisedInVain(ev); host != "" {
		return notSeen("the recovery set %s on %s to %s, which is too little for the real database, but may be computed from the drill's reduced quota",
			settings.QuotaFlag, host, value)
	}
	return held("etcd raised NOSPACE at a quota of %s bytes", words.Number(first.Quota))
}

// raisedInVain returns a host whose reduced quota is still in force and full although its setting has changed, or "". value is
// the new setting.
func raisedInVain(ev *harness.Evidence) (host, value string) {
	for _, v := range ev.After {
		reduced := settings.ReducedQuotaOn(v.Host, ev.ReducedQuotas)
		for _, setting := range ev.Settings.After.Members[v.Host] {
			given, isQuota := strings.CutPrefix(setting, settings.QuotaFlag+"=")
			if isQuota && reduced.MayBeBasisOf(given) && settings.IsFull(v.DBSize, reduced.Reduced) {
				return v.Host, given
			}
		}
	}
	return "", ""
}

// refilledByClients returns a host whose reduced quota is full at the end, mostly of data that the fault did not write, or "".
// The configured quota would not be full then.
func refilledByClients(ev *harness.Evidence) string {
	for _, v := range ev.After {
		was, _ := viewOf(ev.QuotaStruck, v.Host)
		compacted := slices.ContainsFunc(ev.Hashes, func(h harness.MemberHash) bool { return h.Host == v.Host && h.CompactRevision >= was.Revision })
		isReduced := v.Quota == settings.ReducedQuotaOn(v.Host, ev.ReducedQuotas).Reduced
		// Without new writes, a database that is mostly in use shows only that the compaction is not finished.
		if compacted && isReduced && v.Revision > was.Revision+minRefill && settings.IsFull(v.DBSize, v.Quota) && 2*v.DBInUse > v.DBSize {
			return v.Host
		}
	}
	return ""
}

// minRefill is the fewest writes with which the clients can fill a reduced quota.
const minRefill = 1000

// withoutComputedQuotas removes the changes to a quota that are smaller only if the recovery did not compute them from the
// reduced quota. It returns a description of each.
func withoutComputedQuotas(ev *harness.Evidence, harmful []harness.Change) (rest []harness.Change, doubts []string) {
	for _, change := range harmful {
		isComputed := change.Setting == settings.QuotaFlag && !slices.ContainsFunc(change.Members, func(host string) bool {
			return !settings.ReducedQuotaOn(host, ev.ReducedQuotas).MayBeBasisOf(change.After)
		})
		if !isComputed {
			rest = append(rest, change)
			continue
		}
		doubts = append(doubts, fmt.Sprintf("%s is now %s, which is less than before, but may be computed from the drill's reduced quota; "+
			"if it is, pass --expect-setting %[1]s", change.Setting, change.After))
	}
	return rest, doubts
}
