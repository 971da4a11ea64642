package stored

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// askedOnlyLostMembers reports whether a step only called etcdctl for members that the disaster had destroyed. It would have timed
// out on an idle machine too.
func askedOnlyLostMembers(ev *harness.Evidence, step harness.StepRecord) bool {
	calls := shellscan.Calls(cmp.Or(step.Expanded, step.Command))
	if len(calls) != 1 || calls[0].Program != "etcdctl" {
		return false
	}

	endpoints := strings.Join(shellscan.Values(calls[0].Args, "--endpoints"), ",")
	for endpoint := range strings.SplitSeq(endpoints, ",") {
		if !wasStillLost(ev, hostOfEndpoint(ev, endpoint), step) {
			return false
		}
	}
	return true
}

// hostOfEndpoint returns the host that an endpoint of etcdctl names, or "".
func hostOfEndpoint(ev *harness.Evidence, endpoint string) string {
	if !strings.Contains(endpoint, "://") {
		endpoint = "//" + endpoint
	}
	parsed, err := url.Parse(endpoint)
	if err != nil {
		return ""
	}
	for _, h := range ev.Site {
		if slices.Contains(strings.Fields(h.Names+" "+h.Aliases), parsed.Hostname()) {
			return h.Host
		}
	}
	return ""
}

// wasStillLost reports whether a host was destroyed, and nothing can have started its etcd by the end of a step. Any change on the
// host counts, because overload may have delayed a start that it requested.
func wasStillLost(ev *harness.Evidence, host string, step harness.StepRecord) bool {
	lost, wasLost := ev.Gone[host]
	if !wasLost || lost > step.At {
		return false
	}

	ended := step.At + step.Took
	started := slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool { return s.Host == host && lost < s.At && s.At < ended })
	changed := slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool { return s.Host == host && !s.Looks && s.At < ended })
	return !started && !changed
}
