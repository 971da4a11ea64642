package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	// hashTimeout bounds one HashKV, which reads all data of the member (measured: 1.2 s for 1 GiB on three members at
	// once, on 2 cores).
	hashTimeout = time.Minute
	// catchUpTimeout bounds the wait for a member that has not yet applied the revision.
	catchUpTimeout = 10 * time.Second
	catchUpPoll    = 20 * time.Millisecond
)

// compactionTimeout bounds the wait for a compaction that not all members have applied.
const compactionTimeout = 2 * time.Second

// Hashes asks all targets for their HashKV at one revision, each once it has applied that revision (10 s at most).
// Hashes are comparable only if CompactRevision is the same. While it differs, all are asked again, for 2 s.
func Hashes(ctx context.Context, targets []Target, revision int64) []harness.MemberHash {
	return HashesWithin(ctx, targets, revision, hashTimeout)
}

// HashesWithin is Hashes with another limit for one HashKV, for members with much data.
func HashesWithin(ctx context.Context, targets []Target, revision int64, limit time.Duration) []harness.MemberHash {
	return hashes(ctx, targets, revision, len(targets), limit)
}

// hashes is Hashes with a limit on how many members hash at the same time.
func hashes(ctx context.Context, targets []Target, revision int64, concurrency int, limit time.Duration) []harness.MemberHash {
	deadline := time.Now().Add(compactionTimeout)
	for {
		hashes := hashesNow(ctx, targets, revision, concurrency, limit, catchUpTimeout)
		if haveSameCompaction(hashes) || time.Now().After(deadline) || ctx.Err() != nil {
			return hashes
		}
	}
}

// haveSameCompaction reports whether all hashes have the same compact revision.
func haveSameCompaction(hashes []harness.MemberHash) bool {
	answered := slices.DeleteFunc(slices.Clone(hashes), func(h harness.MemberHash) bool { return h.Error != "" })
	return !slices.ContainsFunc(answered, func(h harness.MemberHash) bool { return h.CompactRevision != answered[0].CompactRevision })
}

func hashesNow(ctx context.Context, targets []Target, revision int64, concurrency int, limit, lateTimeout time.Duration) []harness.MemberHash {
	turns := make(chan struct{}, concurrency)
	return crew.Map(targets, func(t Target) harness.MemberHash {
		hash := harness.MemberHash{Host: t.Host, Revision: revision}
		err := withClient([]Target{t}, func(c *clientv3.Client) error {
			var err error
			if hash.Reached, err = awaitRevision(ctx, c, t, revision, lateTimeout); err != nil {
				return err
			}
			turns <- struct{}{}
			defer func() { <-turns }()
			ctx, cancel := context.WithTimeout(ctx, limit)
			defer cancel()
			resp, err := c.HashKV(ctx, t.Endpoint, revision)
			if err != nil {
				return fmt.Errorf("get the hash from etcd on %s at revision %d: %w", t.Host, revision, err)
			}
			hash.Hash = resp.Hash
			hash.CompactRevision = resp.CompactRevision
			// Since 3.6, etcd reports the revision that it actually hashed.
			if resp.HashRevision != 0 && resp.HashRevision != revision {
				return fmt.Errorf("etcd on %s hashed revision %d instead of %d", t.Host, resp.HashRevision, revision)
			}
			return nil
		})
		if err != nil {
			return harness.MemberHash{Host: t.Host, Revision: revision, Reached: hash.Reached, Error: err.Error()}
		}
		return hash
	})
}

// awaitRevision waits until the member has applied a revision. If the member still responds at the deadline but has not caught
// up, behind is its current revision. After any other failure behind is 0, because the member may only have been slow.
func awaitRevision(ctx context.Context, c *clientv3.Client, t Target, revision int64, lateTimeout time.Duration) (behind int64, err error) {
	deadline := time.Now().Add(lateTimeout)
	reached := int64(0)
	answered := false
	for {
		last := !time.Now().Before(deadline)
		asked, cancel := context.WithTimeout(ctx, askTimeout)
		says, err := c.Status(asked, t.Endpoint)
		cancel()
		switch {
		case err != nil && (last || !timedOut(err) || (!answered && refuses(ctx, t))):
			return 0, fmt.Errorf("get the current revision from etcd on %s: %w", t.Host, err)
		case err != nil:
			// The member is slow or still starting, so retry.
		case says.Header.Revision >= revision:
			return 0, nil
		default:
			reached = says.Header.Revision
			answered = true
		}
		if last {
			return reached, fmt.Errorf("wait until etcd on %s has applied revision %d: not within %s; last seen: %d", t.Host, revision, lateTimeout, reached)
		}
		if err := wait.For(ctx, catchUpPoll); err != nil {
			return 0, fmt.Errorf("wait until etcd on %s has applied revision %d: %w; last seen: %d", t.Host, revision, err, reached)
		}
	}
}

// Redundant reports whether the targets are exactly the voters of one cluster, healthy, caught up, and with the same
// hash. If not, last says what is missing. It asks for hashes only if everything else holds.
func Redundant(ctx context.Context, targets []Target, voters int) (ok bool, last string) {
	if len(targets) != voters {
		return false, fmt.Sprintf("%d hosts for %d voters", len(targets), voters)
	}
	views := Members(ctx, targets)
	revision := int64(0)
	for _, v := range views {
		if lacks := whyUnhealthy(v, views[0], voters); lacks != "" {
			return false, v.Host + ": " + lacks
		}
		revision = max(revision, v.Revision)
	}
	hashes := Hashes(ctx, targets, revision)
	for _, h := range hashes {
		switch first := hashes[0]; {
		case h.Error != "":
			return false, h.Host + ": " + h.Error
		case h.CompactRevision != first.CompactRevision:
			// Members compact at slightly different times, so the caller should retry.
			return false, fmt.Sprintf("%s is compacted at %d, %s at %d", h.Host, h.CompactRevision, first.Host, first.CompactRevision)
		case h.Hash != first.Hash:
			return false, fmt.Sprintf("at revision %d, %s has the hash %08x, but %s has %08x", revision, h.Host, h.Hash, first.Host, first.Hash)
		}
	}
	return true, ""
}

// Whole returns the hosts of the targets that serve requests, in order, provided that they are all the members of one cluster.
// It returns nil if a member is missing or is a learner, or if the targets belong to different clusters.
func Whole(ctx context.Context, targets []Target) (hosts []string) {
	serving := slices.DeleteFunc(Members(ctx, targets), func(v harness.MemberView) bool { return !v.Serves })
	for _, v := range serving {
		if whyUnhealthy(v, serving[0], len(serving)) != "" {
			return nil
		}
		hosts = append(hosts, v.Host)
	}
	return hosts
}

// whyUnhealthy explains why v is not a serving member of the same cluster as first, with the given number of started voting members.
// It returns "" if v is such a member.
func whyUnhealthy(v, first harness.MemberView, voters int) string {
	switch {
	case v.Error != "":
		return v.Error
	case !v.Serves:
		return "it is not serving requests: " + v.ServeError
	case v.ClusterID != first.ClusterID:
		return fmt.Sprintf("it belongs to cluster %x, but %s belongs to %x", v.ClusterID, first.Host, first.ClusterID)
	case len(v.Members) != voters:
		return fmt.Sprintf("it lists %d members instead of %d", len(v.Members), voters)
	}
	for _, m := range v.Members {
		if m.Learner || m.Name == "" {
			return fmt.Sprintf("member %x is a learner or never started", m.ID)
		}
	}
	return ""
}
