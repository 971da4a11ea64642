package debianhosts

import (
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/realnodes"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// Inherit takes over the workstation, and the facts that an earlier drill has found about the same hosts.
func (p *Provider) Inherit(from site.Provider) {
	former := from.(*Provider)
	p.workstation = former.workstation
	p.workstationUp = former.workstationUp
	p.nftWorks.Store(former.nftWorks.Load())
	for unit, failed := range former.failedUnits.Range {
		p.failedUnits.Store(unit, failed)
	}
	for host, changes := range former.unitChanges.Range {
		p.unitChanges.Store(host, changes)
	}
	for text := range former.setupAssumptions.Range {
		p.setupAssumptions.Store(text, true)
	}
	p.maskAdmins()
	if job, ok := p.backups.(*userjob.Job); ok {
		job.Inherit(former.backups.(*userjob.Job))
	}
	if nodes, ok := p.nodes.(*realnodes.Provider); ok {
		nodes.Inherit(former.nodes.(*realnodes.Provider))
	}
}
