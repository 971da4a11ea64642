package site

import (
	"cmp"
	"context"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// HostEvidence describes each host for the evidence: its URLs and names, problems with its manifests, and the faults that are
// still in effect.
func (s *Site) HostEvidence(ctx context.Context) []harness.SiteHost {
	hosts := []harness.SiteHost{}
	var running []harness.Host
	for _, name := range s.Hosts.EverKnown() {
		change := s.Hosts.Moved(name)
		is := harness.SiteHost{Host: name, FormerAddress: change.From, NewAddress: change.To}
		is.PeerURL, is.ClientURL = s.Hosts.URLs(name)
		m := s.Provider.Member(name)
		is.ClientURL = cmp.Or(m.UnpublishedURL, is.ClientURL)
		is.Member = m.Name
		is.Names = strings.Join(m.Names, " ")
		if h := s.Hosts.Named(name); h != nil {
			state, err := h.Etcd(ctx) // a host that is powered off has an empty state
			s.Hosts.NoteLost(h, err)
			if err == nil {
				running = append(running, h)
			}
			is.Problem = state.Problem
			is.ProblemKind = state.ProblemKind
			is.NoDataVolume = state.NoDataVolume
			is.VolatileData = state.VolatileData
			is.ByHand = state.ByHand
			s.recordDurableDirs(name, state)
			if h, ok := h.(harness.Impairable); ok {
				for _, i := range h.Impairments() {
					if text, err := s.describeActiveFault(ctx, name, state, i); err != nil {
						is.DiskError = err.Error()
					} else if text != "" {
						is.Impairments = strings.TrimPrefix(is.Impairments+"; "+text, "; ")
					}
				}
			}
		}
		hosts = append(hosts, is)
	}
	files := crew.Map(running, func(h harness.Host) string { return etcHosts(ctx, h) })
	for i, is := range hosts {
		if h := s.Hosts.Named(is.Host); h != nil {
			hosts[i].Aliases = strings.Join(commonNames(files, h.PeerAddress()), " ")
		}
	}
	return hosts
}
