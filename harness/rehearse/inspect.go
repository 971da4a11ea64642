package rehearse

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/observe"
	"github.com/etcd-firedrill/firedrill/harness/rehearse/encryption"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// inspect asks the members for their views, and counts the keys. A missing answer is not an error: it makes findings
// inconclusive.
func (r *rehearsal) inspect(ctx context.Context) (err error) {
	ctx, cancel := within(ctx, r.scaled(inspectDeadline))
	defer cancel()
	ev := &r.seen.evidence
	ev.After = r.client.Views(ctx, r.hosts(), nil)
	for i, v := range ev.After {
		if v.Error != "" {
			r.note("%s did not answer: %s", v.Host, v.Error)
			continue
		}
		host := &r.members[i].report
		host.Version, host.MemberID, host.DBBytes = v.Version, strconv.FormatUint(v.MemberID, 16), v.DBSize
	}
	if ids := ev.Clusters(); len(ids) == 1 && !slices.ContainsFunc(ev.After, func(v harness.MemberView) bool { return v.Error != "" }) {
		r.report.Cluster = strconv.FormatUint(ids[0], 16)
	}
	var keys int64
	if first := r.client.Targets(r.members[0])[0]; r.o.NoKeys && r.plan.encryption == nil {
		keys, err = observe.Count(ctx, first, r.report.Snapshot.Revision)
	} else {
		keys, err = r.readKeys(ctx, first)
	}
	switch {
	case err == nil:
		r.report.Keys = &keys
	case errors.Is(context.Cause(ctx), context.Canceled):
		return err
	default:
		r.seen.uncounted = err.Error()
		r.note("the keys could not be counted: %v", err)
	}
	return nil
}

// readKeys reads all keys for the census and for the check of their encryption, and returns their number.
func (r *rehearsal) readKeys(ctx context.Context, t observe.Target) (int64, error) {
	r.say(harness.StepEvent, "", "counting the keys")
	begun := time.Now()
	c, encrypted := newCensus(), encryption.Check{Config: r.plan.encryption}
	err := observe.KeyValues(ctx, t, r.report.Snapshot.Revision, func(key, value []byte) error {
		encrypted.Add(key, value)
		return c.add(key, len(value))
	})
	if err == nil {
		r.recordEncryption(encrypted.Uses())
		if !r.o.NoKeys {
			r.report.Census = c.sum()
		}
		r.report.Phases.Census = milliseconds(time.Since(begun))
		r.say(harness.StepEvent, "", "found %s, with %s of keys and values", words.Count(c.keys, "key"), mebibytes(c.bytes))
	}
	return c.keys, err
}

// recordEncryption records the encryption keys that the values of Kubernetes need. Only K3s keeps them in the
// snapshot, encrypted with its server's token.
func (r *rehearsal) recordEncryption(uses []encryption.Use) {
	r.seen.content.decrypted = true
	for _, u := range uses {
		r.report.Encryption = append(r.report.Encryption, reports.RehearsedEncryption(u))
		if r.plan.encryption == nil {
			r.note("%s encrypted by Kubernetes with %s, key %s: keep the API server's encryption configuration with your backups, and check it with --encryption-config; "+
				"K3s has it in the snapshot, and needs the server's token to decrypt it",
				words.Count(u.Values, "value"), u.Provider, escaped(u.Key))
		}
	}
}
