package drill

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// errOwnQuota refuses system containers for the documented procedure of a scenario that sets harness.ClusterSpec.Room.
var errOwnQuota = hint.Add(errors.New("the scenario does not support --cluster, because its documented procedure is not written for system containers"),
	"run your runbook with the disaster quota-exceeded, or remove --cluster")

// reducesQuota reports whether the members run with a smaller quota than their settings give, because the disaster fills it.
func reducesQuota(s harness.Scenario) bool { return hasCheck(s.Premises, check.QuotaWasExceeded{}) }

// reducesQuota is also true for a scenario with its own small quota in system containers, whose settings come from their files.
func (p *plan) reducesQuota() bool {
	return reducesQuota(p.scenario) || (p.layout != nil && p.scenario.Given.Room > 0)
}

// checkQuota returns an error if the disaster fills the quota, and the cluster or the options prevent that.
func (p *plan) checkQuota(o Options) error {
	if !p.reducesQuota() {
		return nil
	}
	if p.traffic.Maintenance > 0 {
		return hint.ForOptions(hint.Add(errors.New("the drill's own compactions and defragmentations would do the work of the recovery"),
			"remove --maintenance"), "maintenance")
	}
	if p.quotaRoom(o) > maxQuotaRoom {
		return hint.ForOptions(hint.Add(errors.New("the drill's own clients would fill the reduced quota within minutes"),
			"lower --rate or --value-size, or shorten a game day's quiet period"), "rate", "value-size")
	}

	for _, m := range p.members(p.args) {
		if m.Quota() < 0 {
			return hint.Add(fmt.Errorf("etcd on %s has no quota, because %s is negative", m.Hostname, settings.QuotaFlag),
				"choose disk-full, which is what happens to a cluster without a quota")
		}
		if o.Kubernetes && m.ConfigKeys != nil {
			return hint.ForOptions(hint.Add(fmt.Errorf("the quota on %s cannot be reduced, because etcd reads a configuration file in a Pod", m.Hostname),
				"run this disaster without --kubernetes"), "kubernetes")
		}
	}
	return nil
}

// maxQuotaRoom is the most room that the fault can fill in its time.
const maxQuotaRoom = 272 << 20

// quotaRoom returns how many bytes a reduced quota needs in addition to the data, or 0 if the quota is not reduced. The
// clients must not fill it, either before the fault or after a recovery has freed it.
func (p *plan) quotaRoom(o Options) int64 {
	const (
		forOthers   = 16 << 20 // the keys of Kubernetes and of applications, and the revision gap
		minRecovery = 5 * time.Minute
		maxRecovery = 10 * time.Minute
		keyBytes    = 100
		probeBytes  = 160
	)
	if !p.reducesQuota() {
		return 0
	}

	recovery := min(max(p.within/2, minRecovery), maxRecovery) // etcd accepts no writes in the first part of a recovery
	writing := time.Minute + recovery
	if o.GameDay != nil {
		_, longest := o.GameDay.quiet()
		writing += longest
	}
	perSecond := int64(p.traffic.Rate*(p.traffic.ValueSize+keyBytes) + probeRate*probeBytes)
	return forOthers + perSecond*int64(writing.Seconds())*3/2 // the pages of the database are not full
}

// recordFullQuota records the alarms and the sizes of the databases that the recovery will find. It must follow the last run of
// the backup job, which may free the space.
func (d *drill) recordFullQuota(ctx context.Context) {
	if !d.plan.reducesQuota() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, d.site.Limit(detectDeadline))
	defer cancel()

	hosts := d.site.Hosts.Present()
	views := d.site.Hosts.Client().Views(ctx, hosts, nil)
	for i, h := range hosts {
		if config, known := site.ConfigOn(ctx, h); known && views[i].Quota == 0 {
			views[i].Quota = d.site.QuotaOn(h.Name(), config)
		}
	}
	d.recorder.SetQuotaStruck(views)
}
