package rehearse

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const testValue = "written by a rehearsal"

// testKey returns the key of the first write.
func (r *rehearsal) testKey() string { return r.seen.evidence.TrafficPrefix + "first" }

// firstWrite puts a key as soon as the cluster accepts it, and records the time.
func (r *rehearsal) firstWrite(ctx context.Context) (revision int64, err error) {
	ctx, cancel := within(ctx, r.scaled(serveDeadline)+r.scaled(writeDeadline))
	defer cancel()
	err = r.client.Retry(ctx, "a write is acknowledged", r.hosts(), func(ctx context.Context, c *clientv3.Client) error {
		put, err := c.Put(ctx, r.testKey(), testValue)
		if err == nil {
			took := time.Since(r.restoreBegun)
			revision = put.Header.Revision
			r.report.Phases.FirstAck = milliseconds(took)
			r.say(harness.ServiceEvent, "", "the first write was acknowledged after %s", words.Seconds(took))
		}
		return err
	}, nil)
	return revision, err
}

// deleteFirstWrite checks that every member has the key, deletes it, and checks that no member has it. So the --verify program
// sees only the snapshot's keys.
func (r *rehearsal) deleteFirstWrite(ctx context.Context, revision int64) error {
	ctx, cancel := within(ctx, r.scaled(writeDeadline))
	defer cancel()
	if err := r.expectKey(ctx, revision, testValue); err != nil {
		return err
	}

	if err := r.client.Retry(ctx, "the key is deleted", r.hosts(), func(ctx context.Context, c *clientv3.Client) error {
		deleted, err := c.Delete(ctx, r.testKey())
		if err == nil {
			revision = deleted.Header.Revision
		}
		return err
	}, nil); err != nil {
		return err
	}
	return r.expectKey(ctx, revision, "")
}

// expectKey fails unless the key has this value on every member; "" means it must not exist. It reads at a revision, because an
// attempt whose answer was lost may be applied later.
func (r *rehearsal) expectKey(ctx context.Context, revision int64, want string) error {
	return crew.Do(r.members, func(m *member) error {
		value := ""
		err := r.client.Retry(ctx, "the key is read on "+m.Name(), []harness.Host{m}, func(ctx context.Context, c *clientv3.Client) error {
			resp, err := c.Get(ctx, r.testKey(), clientv3.WithRev(revision))
			if err == nil && len(resp.Kvs) > 0 {
				value = string(resp.Kvs[0].Value)
			}
			return err
		}, nil)

		switch {
		case err != nil || value == want:
			return err
		case want == "":
			return fmt.Errorf("the deleted key is still there on %s", m.Name())
		}
		return fmt.Errorf("the acknowledged write is missing on %s", m.Name())
	})
}

// writeResult evaluates the outcome of the first write and its deletion. A lack of permission is not the snapshot's fault.
func writeResult(err error) harness.Result {
	switch {
	case err == nil:
		return result(harness.Held, "a test key was written, read on every member, and deleted")
	case keyring.Denied(err):
		return result(harness.Inconclusive, "etcd refused the user: %s", words.FirstLine(err.Error()))
	}
	return result(harness.Violated, "%s", words.FirstLine(err.Error()))
}
