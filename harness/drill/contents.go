package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

// leasesTimeout limits the request for a member's leases, after the member has returned its keys.
const leasesTimeout = 10 * time.Second

// dumpFile writes the dump of the cluster's keys. It remembers a write error, which is firedrill's failure, to distinguish it
// from a read error, which may be the member's.
type dumpFile struct {
	out    *ledger.DumpWriter
	err    error
	newest int64 // the greatest mod_revision
}

func (k *dumpFile) Add(s harness.KeyState) error {
	k.newest = max(k.newest, s.ModRevision)
	k.err = k.out.Add(s)
	return k.err
}

// readContents dumps every key through one member, and reads every member's hash at the same revision, the history and
// the leases. A part that etcd does not return is a warning, and is left out.
func (d *drill) readContents(ctx context.Context, source observe.Target, hosts []harness.Host, views []harness.MemberView) (got record.Contents, err error) {
	out, err := ledger.CreateDump(d.recorder.Dir)
	if err != nil {
		return got, err
	}

	ev := d.recorder.Evidence()
	file := &dumpFile{out: out}
	targets, silent := d.hashTargets(ctx, source, hosts, views)
	found, err := observe.Verify(ctx, source, targets, ev.TrafficPrefix, file)
	got.Hashes = found.Hashes
	for _, hash := range silent {
		hash.Revision = found.Revision
		got.Hashes = append(got.Hashes, hash)
	}

	if file.err != nil {
		return got, errors.Join(err, out.Abort())
	}
	if err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "the cluster's keys could not be read: %v", err)
		return got, out.Abort()
	}
	if err := out.Close(); err != nil {
		return got, err
	}

	got.Dataset = d.bootstrap.Kept(found.Dataset)
	if got.Replay, err = d.replay(ctx, source, file.newest); err != nil {
		return got, err
	}

	ids := make([]int64, 0, len(ev.LeasesBefore))
	for _, l := range ev.LeasesBefore {
		ids = append(ids, l.ID)
	}
	ctx, cancel := context.WithTimeout(ctx, leasesTimeout)
	defer cancel()
	if got.Leases, err = d.askForLeases(ctx, source, ids); err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "the leases could not be read: %v", err)
	}
	return got, nil
}

// hashTargets returns the members to query for their hashes. For each member that is down or stuck behind the source's
// revision, it returns an entry with the reason in others instead.
func (d *drill) hashTargets(ctx context.Context, source observe.Target, hosts []harness.Host, views []harness.MemberView) (targets []observe.Target, others []harness.MemberHash) {
	revision := views[slices.Index(livecluster.Names(hosts), source.Host)].Revision
	for i, t := range d.site.Hosts.Client().Targets(hosts...) {
		view := views[i]
		isBehind := view.Revision < revision
		isLeaderless := view.Error == "" && view.Leader == 0

		switch {
		case view.Error != "" && d.site.Hosts.Client().Down(ctx, hosts[i]) != "":
			others = append(others, harness.MemberHash{Host: t.Host, Error: view.Error})
		case isLeaderless && isBehind && slices.Contains(d.stuck, t.Host):
			behind := fmt.Sprintf("etcd on %s has no leader, and stays at revision %d", t.Host, view.Revision)
			others = append(others, harness.MemberHash{Host: t.Host, Reached: view.Revision, Error: behind})
		case view.Serves && isBehind && d.staysBehind(ctx, hosts[i], revision):
			behind := fmt.Sprintf("etcd on %s serves requests, but stays at revision %d", t.Host, view.Revision)
			others = append(others, harness.MemberHash{Host: t.Host, Reached: view.Revision, Error: behind})
		default:
			targets = append(targets, t)
		}
	}
	return targets, others
}

// staysBehind reports whether a member is still below revision after a linearizable read. After such a read the member has
// applied everything that its cluster committed, so it is not merely slow. Two queries are needed, because each one fetches the
// revision before it does the read.
func (d *drill) staysBehind(ctx context.Context, h harness.Host, revision int64) bool {
	for range 2 {
		if view := d.site.Hosts.Client().Look(ctx, []harness.Host{h})[0]; !view.Serves || view.Revision >= revision {
			return false
		}
	}
	return true
}

// replay reads every change of the traffic's keys. If etcd does not return them, it warns and returns nil.
func (d *drill) replay(ctx context.Context, source observe.Target, newest int64) (*harness.ReplayRecord, error) {
	ev := d.recorder.Evidence()
	var ledgerErr error
	rec, err := observe.Replay(ctx, source, ev.TrafficPrefix, max(1, ev.Watcher.From), newest, func(e harness.WatchEvent) error {
		ledgerErr = d.ledger.Replayed(e)
		return ledgerErr
	})
	if ledgerErr != nil {
		return nil, ledgerErr
	}
	if err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "the cluster's revision history could not be read: %v", err)
		return nil, nil
	}
	return &rec, nil
}
