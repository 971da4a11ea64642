package diagnosis

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// drill wraps the evidence of a drill with the queries that the diagnoses share.
type drill struct {
	*harness.Evidence
	findings []harness.Finding
	changes  []harness.Change
	began    time.Duration // when the recovery began
	lines    []*line
	failure  *failure // nil: the recovery did not fail, or the evidence does not say where
}

func newDrill(ev *harness.Evidence, findings []harness.Finding, changes []harness.Change) *drill {
	d := &drill{Evidence: ev, findings: findings, changes: changes, began: ev.Marks[harness.ProcedureBegan]}
	d.lines = d.readLines()
	d.failure = d.readFailure()
	return d
}

// violated returns the finding of the first of these checks that counts against the drill, or nil.
func (d *drill) violated(checks string) *harness.Finding {
	for name := range strings.FieldsSeq(checks) {
		for i, f := range d.findings {
			if f.Check == name && f.Verdict == harness.Violated && f.CountsAsPromise(d.Strict) {
				return &d.findings[i]
			}
		}
	}
	return nil
}

func isAmong(check, checks string) bool { return slices.Contains(strings.Fields(checks), check) }

// last returns the last item that matches, or nil.
func last[T any](items []T, match func(T) bool) *T {
	for i := range slices.Backward(items) {
		if match(items[i]) {
			return &items[i]
		}
	}
	return nil
}

func viewOf(views []harness.MemberView, host string) harness.MemberView {
	return *cmp.Or(lists.Find(views, func(v harness.MemberView) bool { return v.Host == host }), &harness.MemberView{})
}

func (d *drill) serves(host string) bool { return viewOf(d.After, host).Serves }

func (d *drill) allServe() bool { return len(d.Hosts) > 0 && len(d.hosts(d.serves)) == len(d.Hosts) }

// documented reports whether the scenario's own procedure ran. Its steps record no effects.
func (d *drill) documented() bool {
	return !slices.ContainsFunc(d.Steps, func(s harness.StepRecord) bool { return s.Kind != harness.StepDocumented })
}

// hosts returns the hosts of the recovered cluster that match.
func (d *drill) hosts(match func(host string) bool) []string { return lists.Filter(d.Hosts, match) }

// lastStart returns the last matching start of a host's etcd since the recovery began, or nil.
func (d *drill) lastStart(host string, match func(harness.HostStart) bool) *harness.HostStart {
	return last(d.Starts, func(s harness.HostStart) bool {
		return s.Host == host && s.At >= d.began && s.EtcdStart != nil && match(s)
	})
}

func supervised(s harness.HostStart) bool { return !s.ByHand }
func asked(s harness.HostStart) bool      { return !s.Unasked }
func forced(s harness.HostStart) bool     { return s.Forced }

// origin returns the etcd start at which a host's member first used its current data. If the data was never replaced, Data is
// OwnData.
func (d *drill) origin(host string) harness.HostStart {
	s := d.lastStart(host, func(s harness.HostStart) bool {
		return !s.ByHand && (s.Data == harness.NoData || s.Data == harness.OtherData)
	})
	return *cmp.Or(s, &harness.HostStart{EtcdStart: &harness.EtcdStart{Data: harness.OwnData}})
}

func (d *drill) restored(host string) bool   { return d.origin(host).Data == harness.OtherData }
func (d *drill) hasOldData(host string) bool { return d.origin(host).Data == harness.OwnData }
func (d *drill) wasForced(host string) bool  { return d.lastStart(host, forced) != nil }

func (d *drill) lastExit(host string) *harness.HostExit {
	return last(d.Exits, func(e harness.HostExit) bool { return e.Host == host })
}

// runs reports whether a host's etcd ran at the end.
func (d *drill) runs(host string) bool {
	start := last(d.Starts, func(s harness.HostStart) bool { return s.Host == host })
	exit := d.lastExit(host)
	return d.serves(host) || (start != nil && start.At > d.Gone[host] && (exit == nil || exit.At < start.At))
}

// lastWords returns etcd's exit message, if a host's etcd has failed to stay up since the recovery last started it. Otherwise
// it returns "".
func (d *drill) lastWords(host string) string {
	exit := d.lastExit(host)
	start := d.lastStart(host, asked)
	if exit == nil || start == nil || exit.Asked || exit.Signal != "" || exit.At < max(start.At, d.restoredAt(host)) || viewOf(d.After, host).MemberID != 0 {
		return ""
	}
	return strings.TrimPrefix(exit.Words, "discovery failed: ") // etcd adds this prefix to every startup error
}

// restoredAt returns when a host's etcd first started from restored data, or 0.
func (d *drill) restoredAt(host string) time.Duration {
	if !d.restored(host) {
		return 0
	}
	return d.origin(host).At
}

// members returns the longest member list that a host gave at the end.
func (d *drill) members() (longest []harness.Member) {
	for _, v := range d.After {
		if len(v.Members) > len(longest) {
			longest = v.Members
		}
	}
	return longest
}

// memberOn returns the listed member of a host, or nil.
func (d *drill) memberOn(host string) *harness.Member {
	return last(d.members(), func(m harness.Member) bool {
		return slices.ContainsFunc(m.PeerURLs, func(at string) bool { return d.hostAt(at) == host })
	})
}

// oldMemberListed reports whether the member that a host had before the disaster is still listed.
func (d *drill) oldMemberListed(host string) bool {
	return harness.MemberView{Members: d.members()}.Lists(viewOf(d.Before, host).MemberID)
}

// hostAt returns the host to which a peer URL leads, or "".
func (d *drill) hostAt(peerURL string) string {
	return d.hostBehind(peerURL, func(h harness.SiteHost) string { return h.PeerURL })
}

// hostBehind returns the host whose own URL is the given one, under any of its names; "" if there is none.
func (d *drill) hostBehind(given string, ownURL func(harness.SiteHost) string) string {
	at, err := url.Parse(given)
	if err != nil {
		return ""
	}
	for _, h := range d.Site {
		own, err := url.Parse(ownURL(h))
		if err != nil || own.Scheme != at.Scheme || own.Port() != at.Port() || at.Hostname() == h.FormerAddress {
			continue
		}
		if slices.Contains(strings.Fields(own.Hostname()+" "+h.Names+" "+h.Aliases), at.Hostname()) {
			return h.Host
		}
	}
	return ""
}

// struck reports whether a fault hit a host.
func (d *drill) struck(host string) bool {
	return slices.ContainsFunc(d.Faults, func(f harness.FaultRecord) bool { return slices.Contains(f.Hosts, host) })
}

// setting returns a setting of a host's etcd, or "".
func setting(s harness.Settings, host, name string) string {
	for _, given := range s.Members[host] {
		if value, ok := strings.CutPrefix(given, name+"="); ok {
			return value
		}
	}
	return ""
}

// dataDir returns the data directory of a host's etcd.
func (d *drill) dataDir(host string) string {
	return cmp.Or(dataDirIn(d.Settings.After, host), dataDirIn(d.Settings.Before, host), harness.DataDir)
}

// maxQuote is the maximum length of another program's message quoted in a cause, in characters.
const maxQuote = 130

// quote returns a message as the end of a sentence.
func quote(message string) string {
	message = strings.TrimPrefix(strings.Join(strings.Fields(message), " "), "Error: ")
	return words.Clip(strings.TrimRight(message, ".:")+".", maxQuote)
}
