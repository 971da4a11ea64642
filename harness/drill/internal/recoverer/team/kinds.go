package team

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
)

// kinds returns the faults that the facilitator can aim at a host in this game day.
func (g *GameDay) kinds(host string) []faultkind.Kind {
	all := faultkind.On(host, livecluster.Names(g.site.Hosts.Present()))
	return slices.DeleteFunc(all, func(k faultkind.Kind) bool { return !g.offers(k.Fault) })
}

func (g *GameDay) offers(f harness.Fault) bool {
	cluster := g.site.Cluster
	openGateway := g.site.Provider.Member("m1").TLS == harness.TLSFiles{} && !cluster.Given.Auth
	isReduced := g.site.QuotaRoom > 0
	switch f.(type) {
	case fault.ExceedQuota:
		return isReduced || (openGateway && cluster.Given.Room > 0)
	case fault.RaiseAlarm:
		return openGateway && cluster.Given.Room == 0 && !isReduced
	case fault.ExpireCertificates: // the team has the CA key only in scenarios with this check
		return slices.Contains(g.plan.Scenario.Promises, harness.Check(check.CertificatesValid{}))
	}
	return cluster.Faultable.With(harness.NeededBy(f)) == cluster.Faultable
}

// breakable lists the kinds for the facilitator's page.
func (g *GameDay) breakable() (list []gameday.Kind) {
	for _, k := range g.kinds("") {
		if _, stops := k.Fault.(fault.StopEtcd); stops {
			k.Text += ": " + g.site.Provider.Member("m1").StopCommand
		}
		list = append(list, gameday.Kind{Name: k.Name, Text: k.Text})
	}
	return list
}
