package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
)

// wrongURLs reports the first member that is listed at a URL which is not its own.
func wrongURLs(ev *harness.Evidence, v harness.MemberView, _ []string) string {
	if ev.Site == nil {
		return ""
	}

	for _, m := range v.Members {
		own, ok := hostOfMember(ev, m.Name)
		if !ok {
			return fmt.Sprintf("lists %s, but no host has that name", m.Name)
		}

		_, excused := lostPeerURL(ev, v) // a member without peers does not use its peer URL: see PeerURLKept
		peerAliases := equivalentURLs(ev, own, own.PeerURL, func(m harness.Member) []string { return m.PeerURLs })
		if text := describeForeignURL(ev, m.PeerURLs, own.PeerURL, peerAliases); text != "" && !excused {
			return fmt.Sprintf("lists %s to its peers at %s", m.Name, text)
		}

		if len(m.ClientURLs) == 0 { // a member publishes its client URLs when it has joined
			if its, _ := viewOf(ev.After, own.Host); its.Serves && its.MemberID == m.ID {
				return fmt.Sprintf("lists %s without a client URL, although that member serves requests", m.Name)
			}
			return fmt.Sprintf("lists %s, whose etcd never joined the cluster", m.Name)
		}
		clientAliases := equivalentURLs(ev, own, own.ClientURL, func(m harness.Member) []string { return m.ClientURLs })
		if text := describeForeignURL(ev, m.ClientURLs, own.ClientURL, clientAliases); text != "" {
			return fmt.Sprintf("lists %s to clients at %s", m.Name, text)
		}
		if url := newUnpublishedURL(ev, own, m); url != "" {
			return fmt.Sprintf("lists %s to clients at %s, but its container does not publish that port", m.Name, url)
		}
	}
	return ""
}

// hostOfMember returns the host whose member has a name. The member on a new machine may have taken the name of a lost one, so the
// hosts of the recovered cluster come first.
func hostOfMember(ev *harness.Evidence, name string) (host harness.SiteHost, ok bool) {
	hasName := func(h harness.SiteHost) bool { return memberOn(ev, h.Host) == name }
	host, ok = find(ev.Site, func(h harness.SiteHost) bool { return hasName(h) && slices.Contains(ev.Hosts, h.Host) })
	if ok {
		return host, true
	}
	return find(ev.Site, hasName)
}

// formerMember returns the member that a host had before the fault, perhaps under another name, or the zero value.
func formerMember(ev *harness.Evidence, host string) harness.Member {
	before, _ := viewOf(ev.Before, host)
	m, _ := find(before.Members, func(m harness.Member) bool { return m.ID == before.MemberID })
	return m
}

// newUnpublishedURL returns a client URL that a member has got in the recovery, and that does not lead into its container, or "".
func newUnpublishedURL(ev *harness.Evidence, h harness.SiteHost, m harness.Member) string {
	former := formerMember(ev, h.Host)
	url, _ := find(m.ClientURLs, func(url string) bool {
		isNew := url != h.ClientURL && !slices.Contains(former.ClientURLs, url)
		return isNew && settings.IsUnpublished(ev.Settings.After.Hosts[h.Host].Supervision, url)
	})
	return url
}

// equivalentURLs returns the accepted alternatives to a host's own URL: the same URL with each name of the host, and the URLs
// that a system container's member had before the fault. It omits the URLs with an address that the host no longer has.
func equivalentURLs(ev *harness.Evidence, h harness.SiteHost, own string, of func(harness.Member) []string) (urls []string) {
	scheme, rest, _ := strings.Cut(own, "://")
	for name := range strings.FieldsSeq(h.Names + " " + h.Aliases) {
		urls = append(urls, scheme+"://"+name+rest[max(0, strings.LastIndex(rest, ":")):])
	}

	if h.Member != "" {
		urls = append(urls, of(formerMember(ev, h.Host))...)
	}
	return slices.DeleteFunc(urls, func(url string) bool { return atFormerAddress(h, url) })
}

// describeForeignURL names the first of a member's URLs that is not its own, or "".
func describeForeignURL(ev *harness.Evidence, urls []string, own string, aliases []string) string {
	for _, url := range urls {
		url = strings.TrimSuffix(url, "/")
		if url == own || slices.Contains(aliases, url) {
			continue
		}

		leads := "leads to no host"
		for _, h := range ev.Site {
			if url == h.PeerURL || url == h.ClientURL {
				leads = "leads to " + h.Host
			}
		}
		return fmt.Sprintf("%s, which %s; the member's own URL is %s", url, leads, own)
	}
	return ""
}
