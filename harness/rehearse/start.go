package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// startCluster starts etcd on the restored hosts, waits until every member serves or has failed, and tries a write.
func (r *rehearsal) startCluster(ctx context.Context) error {
	for i, m := range r.members {
		if i > 0 {
			// Stagger the starts. A member can lose 1–2 s by connecting to a peer that listens but does not serve yet.
			if wait.For(ctx, 30*time.Millisecond) != nil {
				return context.Cause(ctx)
			}
		}
		manifest := harness.Manifest(m.Name(), r.serverFlags(m))
		if err := m.Upload(ctx, harness.ManifestPath, 0o600, strings.NewReader(manifest)); err != nil {
			return err
		}
	}

	var writer crew.Crew
	defer writer.Wait()
	writing, stop := context.WithCancel(ctx)
	defer stop()
	var revision int64
	var writeErr error
	written := make(chan struct{})
	writer.Go(func() {
		defer close(written)
		revision, writeErr = r.firstWrite(writing)
	})

	if err := crew.Do(r.members, func(m *member) error { return r.awaitMember(ctx, m, written) }); err != nil {
		return err
	}
	r.recordRecovery(ctx)
	if !r.seen.serving {
		return nil
	}
	writer.Wait()
	if writeErr == nil {
		writeErr = r.deleteFirstWrite(ctx, revision)
	}
	r.seen.write = writeResult(writeErr)
	return nil
}

// serverFlags returns the flags of a member's etcd.
func (r *rehearsal) serverFlags(m *member) []string {
	flags := harness.BirthFlags(m.Name(), m.peerURL, m.clientURL, r.initialCluster(), "new", token)
	flags = append(flags, tlsFlags()...)
	flags = harness.ChangeFlags(flags, "advertise-client-urls="+m.advertisedURL())
	return harness.ChangeFlags(flags, r.plan.args...)
}

// awaitMember waits until a member serves and has returned its hash. If it does not, the member's record says why. An error
// means that firedrill itself failed. written is closed after the first write.
func (r *rehearsal) awaitMember(ctx context.Context, m *member, written <-chan struct{}) error {
	ctx, cancel := within(ctx, r.scaled(serveDeadline))
	defer cancel()

	begun := time.Now()
	// This read needs neither a leader nor a login: it is answered as soon as the member has loaded its data.
	if err := awaitRead(ctx, livecluster.Client{TLS: r.client.TLS}, m, "responds", clientv3.WithSerializable()); err != nil {
		return r.startFailed(ctx, m, err)
	}
	m.report.Up = milliseconds(time.Since(begun))

	var hashing crew.Crew
	hash := func() {
		if dbsize.IsLarge(r.report.Source.Bytes) {
			select {
			case <-written:
			case <-time.After(writeDeadline):
			case <-ctx.Done():
			}
		}
		begun := time.Now()
		m.hash = r.hashes(ctx, m)[0]
		if m.hash.Error == "" {
			m.report.HashKV = milliseconds(time.Since(begun))
		}
	}
	if !r.byPassword() {
		hashing.Go(hash) // a hash needs no leader, so a small one is computed during the election
	}
	err := awaitRead(ctx, r.client, m, "serves requests")
	if r.byPassword() && err == nil {
		hash() // a login needs a leader
	}
	hashing.Wait()
	if err != nil {
		return r.startFailed(ctx, m, err)
	}

	if m.hash.Error != "" && m.hash.Reached > 0 { // it has not reached the snapshot's revision, so it lacks data
		m.report.Problem = m.hash.Error
	}
	r.say(harness.StepEvent, m.Name(), "etcd serves requests")
	return nil
}

// startsAllowed is the number of exits that counts as a crash loop. A single exit may be due to a port that was still in use.
const startsAllowed = 3

// errCrashLoop ends the wait for a member.
var errCrashLoop = errors.New("etcd does not start")

// awaitRead waits until a member responds to a read. A permission error counts as success, because etcd checks permissions
// last. A wrong password does not.
func awaitRead(ctx context.Context, client livecluster.Client, m *member, verb string, options ...clientv3.OpOption) error {
	err := client.Retry(ctx, "etcd on "+m.Name()+" "+verb, []harness.Host{m}, func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.Get(ctx, "\x00", options...)
		return err
	}, func(error) error {
		state, err := m.Etcd(ctx)
		if err == nil && state.Exits >= startsAllowed {
			return fmt.Errorf("%w: it exited %d times, and the last time it %s", errCrashLoop, state.Exits, state.LastExit)
		}
		return err
	})
	if keyring.Denied(err) && !errors.Is(err, rpctypes.ErrAuthFailed) {
		return nil
	}
	return err
}

// startFailed records why a member does not serve. It returns an error if the snapshot may not be the cause.
func (r *rehearsal) startFailed(ctx context.Context, m *member, err error) error {
	switch {
	case errors.Is(err, errCrashLoop) && len(r.o.EtcdArgs) > 0:
		return hint.Add(fmt.Errorf("on %s %w", m.Name(), err), "rehearse without --etcd-arg to determine whether a flag or the snapshot is the cause")
	case errors.Is(err, errCrashLoop):
		m.report.Problem = err.Error()
	case errors.Is(context.Cause(ctx), context.Canceled) || errors.Is(err, harness.ErrAgentLost):
		return err
	default:
		m.unasked = m.Name() + ": " + err.Error() // it runs, and may only be slow
	}
	r.say(harness.WarningEvent, m.Name(), "%v", err)
	return nil
}

// hashes asks members for their hashes at the snapshot's revision.
func (r *rehearsal) hashes(ctx context.Context, hosts ...harness.Host) []harness.MemberHash {
	return observe.HashesWithin(ctx, r.client.Targets(hosts...), r.report.Snapshot.Revision, r.scaled(serveDeadline))
}

// recordRecovery records whether every member serves the same data, and how long that took.
func (r *rehearsal) recordRecovery(ctx context.Context) {
	ev := &r.seen.evidence
	r.seen.serving = true
	for _, m := range r.members {
		ev.Hashes = append(ev.Hashes, m.hash)
		r.seen.unasked = cmp.Or(r.seen.unasked, m.unasked)
		r.seen.serving = r.seen.serving && m.unasked == "" && m.report.Problem == ""
	}

	// A member that was still compacting returned a hash that cannot be compared.
	if r.seen.serving && slices.ContainsFunc(ev.Hashes, func(h harness.MemberHash) bool { return h.CompactRevision != ev.Hashes[0].CompactRevision }) {
		ev.Hashes = r.hashes(ctx, r.hosts()...)
	}
	for i, h := range ev.Hashes {
		if h.Host != "" && h.Error == "" {
			r.members[i].report.Hash = fmt.Sprintf("%08x", h.Hash)
			r.members[i].report.Compact = max(h.CompactRevision, 0)
		}
	}

	took := time.Since(r.restoreBegun)
	r.seen.waited = r.seen.fetched + took
	if r.seen.serving && (check.ReplicasAgree{}).Judge(ev).Verdict == harness.Held {
		r.report.Phases.Serving = milliseconds(took)
		r.report.Phases.Recovered = milliseconds(r.seen.waited)
		r.say(harness.ServiceEvent, "", "every member serves the same data after %s", words.Seconds(took))
	}
}
