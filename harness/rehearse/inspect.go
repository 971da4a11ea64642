package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/object"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// pagingPasses is the extra time for reading all keys, in passes over the database. Before 3.7, etcd returns them in pages, and
// counts all later keys for each page. Package observe ends a read that stalls.
const pagingPasses = 4

// inspect asks the members for their views, and counts the keys. A missing answer is not an error: it makes findings
// inconclusive.
func (r *rehearsal) inspect(ctx context.Context) error {
	ctx, cancel := within(ctx, r.scaled(inspectDeadline)+pagingPasses*dbsize.Slack(r.report.Source.Bytes))
	defer cancel()

	ev := &r.seen.evidence
	ev.After = r.client.Views(ctx, r.hosts(), nil)
	for i, v := range ev.After {
		if v.Error != "" {
			r.note("%s did not respond: %s", v.Host, v.Error)
			continue
		}
		host := &r.members[i].report
		host.Version = v.Version
		host.MemberID = strconv.FormatUint(v.MemberID, 16)
		host.DBBytes = v.DBSize
	}

	r.noteQuota(ev.After[0])
	if ids := ev.Clusters(); len(ids) == 1 && !slices.ContainsFunc(ev.After, func(v harness.MemberView) bool { return v.Error != "" }) {
		r.report.Cluster = strconv.FormatUint(ids[0], 16)
	}

	keys, err := r.readKeys(ctx, r.client.Targets(r.members[0])[0])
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

// readKeys reads all keys for the checks of their content, and returns their number.
func (r *rehearsal) readKeys(ctx context.Context, t observe.Target) (int64, error) {
	r.say(harness.StepEvent, "", "counting the keys")
	begun := time.Now()
	var c reports.Census
	r.seen.content = contentSeen{encrypted: r.plan.encryption, missing: slices.Clone(r.o.Prefixes), certificates: object.Certificates{}, expired: map[string]int{}, firstExpiry: r.start}

	err := observe.KeyValues(ctx, t, r.report.Snapshot.Revision, func(key, value []byte) error {
		r.examineKey(key, value)
		c.Keys++
		c.Bytes += int64(len(key) + len(value))
		return nil
	})
	if err == nil {
		r.recordContent()
		r.report.Census = &c
		r.report.Phases.Census = milliseconds(time.Since(begun))
		r.say(harness.StepEvent, "", "found %s, with %s of keys and values", words.Count(c.Keys, "key"), words.Bytes(c.Bytes))
	}
	return c.Keys, err
}

// noteQuota adds a note if the database nearly fills its quota. It uses the sizes that a running member reports, because a
// snapshot does not list its free pages.
func (r *rehearsal) noteQuota(v harness.MemberView) {
	var quota int64 // 0 means the default; a negative value means no quota
	for _, arg := range r.o.EtcdArgs {
		_, _ = fmt.Sscanf(strings.TrimLeft(arg, "-"), "quota-backend-bytes=%v", &quota) // other flags do not match
	}
	quota = cmp.Or(quota, harness.QuotaDefault)
	if v.DBInUse <= 0 || quota <= 0 {
		return
	}

	isNearlyFull := v.DBSize >= quota/10*9
	if isNearlyFull || slices.Contains(r.report.Snapshot.Alarms, "NOSPACE") {
		r.note("the database is near its quota or has reached it (%s, unless your members set another): it has %s, of which %s are free pages; defragment, and if that is not enough, compact, delete keys or raise the quota",
			words.Bytes(quota), words.Bytes(v.DBSize), words.Bytes(v.DBSize-v.DBInUse))
	}
}
