package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// AddressesChanged is the precondition of a recovery after a move: each host came up at a new address between the fault and the
// procedure.
type AddressesChanged struct{ none }

// Name returns "addresses-had-changed".
func (AddressesChanged) Name() string { return "addresses-had-changed" }

// Claim returns the statement that is true if the check passes.
func (AddressesChanged) Claim() string { return "every host came back with its disk at a new address" }

// Judge compares each host's addresses, and looks for its boot.
func (AddressesChanged) Judge(ev *harness.Evidence) harness.Result {
	return seenOnEach(ev, harness.Everyone, func(host string, struck, began time.Duration) string {
		siteHost, _ := find(ev.Site, func(h harness.SiteHost) bool { return h.Host == host })
		booted := func(p harness.PowerRecord) bool {
			inTime := p.At >= struck && p.At <= began
			return p.Host == host && p.On && inTime
		}
		switch {
		case siteHost.FormerAddress == siteHost.NewAddress:
			return host + " was not observed with a new address"
		case !slices.ContainsFunc(ev.Power, booted):
			return host + " was not observed booting between the fault and the procedure"
		}
		return ""
	})
}

// OldAddressesUnused holds when no member is set to listen at, or to advertise, an address that a host had before it moved.
// MembersAre evaluates the member list. initial-cluster may stay as it was, because a member with data ignores it.
type OldAddressesUnused struct{ none }

// Name returns "old-addresses-unused".
func (OldAddressesUnused) Name() string { return "old-addresses-unused" }

// Claim returns the statement that is true if the check passes.
func (OldAddressesUnused) Claim() string {
	return "no member listens on or advertises an old address"
}

// Judge reads the settings with which each etcd ran at the end, and after the restarts.
func (OldAddressesUnused) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.Hosts) == 0 || !slices.ContainsFunc(ev.Site, func(h harness.SiteHost) bool { return h.FormerAddress != "" }) {
		return notSeen("no host was observed with a new address")
	}

	var wrong, missing []string
	for _, host := range ev.Hosts {
		after := ev.Settings.After.Members[host]
		if after == nil {
			missing = append(missing, "the settings of etcd on "+host+" are unknown")
		}
		for _, setting := range slices.Concat(after, ev.Settings.Restarted.Members[host]) {
			name, urls, _ := strings.Cut(setting, "=")
			former, stale := find(ev.Site, func(h harness.SiteHost) bool { return atFormerAddress(h, urls) })
			text := fmt.Sprintf("on %s, %s has the old address of %s: %s", host, name, former.Host, urls)
			if stale && strings.HasSuffix(name, "-urls") && !slices.Contains(wrong, text) {
				wrong = append(wrong, text)
			}
		}
	}
	return conclude(wrong, missing, "no etcd URL on %s uses an old address", strings.Join(ev.Hosts, ", "))
}

// atFormerAddress reports whether one of the URLs has the address that a host had before it moved.
func atFormerAddress(h harness.SiteHost, urls string) bool {
	return h.FormerAddress != "" && strings.Contains(urls, "//"+h.FormerAddress+":")
}
