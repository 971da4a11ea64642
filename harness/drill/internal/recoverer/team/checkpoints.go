package team

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/tlsprobe"
)

const (
	// maxCheckpoints bounds the evidence. The debrief explains later setbacks without the members' state.
	maxCheckpoints = 2000
	// inspectTimeout bounds an inspection of the hosts, which takes milliseconds unless a disk hangs.
	inspectTimeout = 3 * time.Second
)

// checkpoints are the states of the cluster during the recovery. Only the goroutine that polls the members changes them.
type checkpoints struct {
	list    []harness.Checkpoint
	changes int // the result of countChanges at the last inspection of the hosts
}

// beginCheckpoint is called before a poll of the members. It inspects the hosts if the team has changed one. The returned function
// takes the result of the poll.
func (g *GameDay) beginCheckpoint(ctx context.Context) func([]harness.MemberView) {
	if !g.state.hasBegun() || g.state.IsOver() || len(g.checkpoints.list) >= maxCheckpoints {
		return func([]harness.MemberView) {}
	}

	changes := countChanges(g.recorder.Evidence())
	now := g.state.clock()
	next := harness.Checkpoint{From: now, To: now, Peerings: g.recorder.Peerings()}
	if changes != g.checkpoints.changes {
		ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
		defer cancel()
		site := g.site.HostEvidence(ctx)
		flawed := tlsprobe.FlawedCertificates(ctx, g.site, g.site.Hosts.Present())
		if ctx.Err() == nil { // otherwise the next poll tries again
			g.checkpoints.changes = changes
			next.Site = site
			next.FlawedCertificates = flawed
		}
	}
	return func(views []harness.MemberView) { g.checkpoints.add(next, views) }
}

// countChanges counts the effects of commands, and the starts of etcd that somebody requested.
func countChanges(ev harness.Evidence) int {
	count := len(ev.Effects)
	for _, s := range ev.Starts {
		if s.EtcdStart != nil && !s.Unasked {
			count++
		}
	}
	return count
}

// add appends a checkpoint, or extends the last one if nothing has changed. Site is nil if the hosts were not inspected again.
func (c *checkpoints) add(next harness.Checkpoint, views []harness.MemberView) {
	for _, v := range views {
		if v.Error == "" { // revisions, terms and sizes change all the time
			next.Members = append(next.Members, harness.MemberView{
				Host: v.Host, ClusterID: v.ClusterID, MemberID: v.MemberID, Leader: v.Leader, Members: slices.Clone(v.Members), Serves: v.Serves,
			})
		}
	}

	if n := len(c.list); n > 0 && next.Site == nil {
		last := &c.list[n-1]
		if reflect.DeepEqual(last.Members, next.Members) && reflect.DeepEqual(last.Peerings, next.Peerings) {
			last.To = next.To
			return
		}
		next.Site = last.Site
		next.FlawedCertificates = last.FlawedCertificates
	}
	c.list = append(c.list, next)
}
