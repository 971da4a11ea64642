package bootstrap

import (
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

// Inherit reuses the etcd user that an earlier drill created on the same hosts.
func (c *Cluster) Inherit(former *Cluster) {
	if former.app != nil {
		c.app = &app{user: former.app.user}
	}
}

// Resume is Boot for a cluster that an earlier drill has recovered.
func (c *Cluster) Resume(ctx context.Context) error {
	if err := c.awaitMembers(ctx, "every member of the recovered cluster serves requests"); err != nil {
		return err
	}
	c.Site.Recorder.Mark(harness.Booted)
	if c.app == nil {
		return nil
	}
	to, err := client.New(site.Endpoints(c.Site.Hosts.Targets()), c.Site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer to.Close()
	if err := growLog(ctx, to, c.app.user.Prefix+"never"); err != nil { // a restore has shortened the Raft log
		return fmt.Errorf("grow the Raft log: %w", err)
	}
	return nil
}

// TakeStock records the present dataset as preloaded, because it must survive the next disaster.
func (c *Cluster) TakeStock(ctx context.Context) error {
	recorder := c.Site.Recorder
	_, keys, err := observe.Dump(ctx, c.Site.Hosts.Targets()[0], recorder.Evidence().TrafficPrefix, noTraffic{})
	if err != nil {
		return err
	}
	recorder.SetPreloaded(c.Kept(keys))
	for range keys.Witnesses {
		recorder.AddWitness()
	}
	return nil
}

// noTraffic is the observe.Sink of a drill whose clients have not begun.
type noTraffic struct{}

func (noTraffic) Add(s harness.KeyState) error {
	return errors.New("the key " + s.Key + " already exists, although the drill's clients have not started")
}
