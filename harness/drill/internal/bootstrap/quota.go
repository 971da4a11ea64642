package bootstrap

import (
	"context"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// reduceFirstQuota applies Site.QuotaRoom to members that have not started yet.
func (c *Cluster) reduceFirstQuota(ctx context.Context) error {
	if c.Site.QuotaRoom == 0 {
		return nil
	}
	data := c.preloaded
	if c.Plan.From == "" && !dbsize.IsLarge(data) {
		data *= 2 // only the size of the generated values is known, and their pages are not full
	}
	return c.reduceQuota(ctx, data, func(h harness.Host) *etcdconfig.Config {
		flags, _ := c.Site.Hosts.Flags(h.Name())
		return etcdconfig.Of(flags)
	})
}

// ReduceQuotaAgain applies Site.QuotaRoom to a cluster that an earlier drill has recovered, and restarts its members. That recovery
// may have raised the quota, or left a large database.
func (c *Cluster) ReduceQuotaAgain(ctx context.Context) error {
	if c.Site.QuotaRoom == 0 {
		return nil
	}
	var largest int64
	for _, v := range observe.Members(ctx, c.Site.Hosts.Targets()) {
		largest = max(largest, v.DBSize)
	}
	err := c.reduceQuota(ctx, largest, func(h harness.Host) *etcdconfig.Config {
		config, _ := site.ConfigOn(ctx, h)
		return config
	})
	if err != nil {
		return err
	}

	if err := c.Site.Hosts.Everywhere(ctx, supervisor.Restart); err != nil {
		return err
	}
	if err := c.awaitMembers(ctx, "every member serves requests with the reduced quota"); err != nil {
		return err
	}
	return c.Site.Hosts.Everywhere(ctx, c.Site.Provider.StartServices)
}

// quotaFor returns a quota in whole mebibytes that leaves room beside the data. The data uses less than 90% of it, so that a
// recovery can pass without deleting any.
func quotaFor(data, room int64) int64 {
	const mebibyte = 1 << 20
	return ((data+data/8+room)/mebibyte + 1) * mebibyte
}

// reduceQuota limits the quota of each member to what its data needs, from the next start of its etcd.
func (c *Cluster) reduceQuota(ctx context.Context, data int64, configOn func(harness.Host) *etcdconfig.Config) error {
	limit := quotaFor(data, c.Site.QuotaRoom)

	var all []harness.ReducedQuota
	for _, h := range c.Site.Hosts.Present() {
		var reduced settings.ReducedQuota
		if configured := settings.Quota(configOn(h).Get(settings.QuotaFlag)); configured > limit {
			reduced = settings.ReducedQuota{Host: h.Name(), Configured: configured, Reduced: limit}
			all = append(all, harness.ReducedQuota(reduced))
		}
		if err := h.Upload(ctx, settings.ReducedQuotaPath, 0o644, strings.NewReader(reduced.Text())); err != nil {
			return fmt.Errorf("reduce the quota on %s: %w", h.Name(), err)
		}
	}

	c.Site.Recorder.SetReducedQuotas(all)
	if len(all) > 0 {
		c.Site.Recorder.SayRoutine(harness.DrillEvent, "", "etcd runs with a quota of %s instead of %s",
			humanize.IBytes(uint64(limit)), humanize.IBytes(uint64(all[0].Configured)))
	}
	return nil
}
