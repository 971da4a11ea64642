package debianhosts

import (
	"context"
	"path"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/realnodes"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Provider implements site.Provider for system containers.
type Provider struct {
	site    *site.Site
	layout  *layout.Cluster
	nodes   Nodes
	backups backupSource

	workstation   realhost.Host               // is set when workstationUp has returned
	workstationUp func(context.Context) error // nil before Install
	replaced      func(context.Context) error // waits for the hosts that replace lost ones; nil before AfterStrike
	failedUnits   sync.Map                    // has each hostUnit that did not stay up
	unitChanges   sync.Map                    // has a []unitChange by host
	nftWorks      atomic.Bool

	setupAssumptions sync.Map // has each text of assumeOfSetup
	kubernetesFiles  sync.Map // has the checksums from before the fault, by host

	mu         sync.Mutex
	background []func() // each function cancels one background task and waits for it
}

// New returns the provider of a site.
func New(s *site.Site, cluster *layout.Cluster) *Provider {
	p := &Provider{site: s, layout: cluster, nodes: imitated{}}
	s.Backups.AnyAge = true
	placed := &placedBackups{provider: p}
	p.backups = placed
	s.Backups.Placement = &backups.Placement{Latest: path.Base(cluster.Backup), OnlyLatest: harness.InS3(cluster.Backup), Prepare: placed.prepare}
	if cluster.Job != nil && s.Backups.Job.Every > 0 {
		p.backups = userjob.New(s, cluster)
	}
	for _, m := range cluster.Others {
		s.Cluster.Others = append(s.Cluster.Others, m.Host)
	}
	s.Cluster.ShortNames = cluster.ShortNames()
	s.Cluster.Renamed = map[string]string{}
	for i, m := range cluster.NewMachines {
		s.Cluster.Renamed[cluster.Lost[i]] = m.Host
	}
	if cluster.Auth != nil {
		p.chooseAdmins()
	}
	if cluster.Kubernetes != nil {
		p.nodes = realnodes.New(s, cluster)
	}
	return p
}

// backgroundLimit bounds the start of a machine in the background.
const backgroundLimit = 5 * time.Minute

// inBackground starts work that only Close ends early, and returns a function that waits for it.
func (p *Provider) inBackground(ctx context.Context, work func(context.Context) error) (await func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backgroundLimit)
	done := make(chan struct{})
	var err error
	go func() {
		defer close(done)
		defer cancel()
		err = crew.Surely(func() error { return work(ctx) })
	}()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.background = append(p.background, func() { cancel(); <-done })
	return func(ctx context.Context) error {
		select {
		case <-done:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Close cancels the startup of hosts that are not up yet.
func (p *Provider) Close() {
	p.mu.Lock()
	background := p.background
	p.mu.Unlock()
	for _, end := range background {
		end()
	}
}
