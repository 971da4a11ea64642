package rehearse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/client"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/diskfull"
	"github.com/etcd-firedrill/firedrill/harness/internal/text"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/observe"
	"github.com/etcd-firedrill/firedrill/harness/snapshot"
)

const (
	// snapshotPath is where the hosts have the snapshot until it is restored.
	snapshotPath = "/root/snapshot.db"
	token        = "firedrill-rehearsal"
)

// errNoCluster ends the first write, because not every member serves.
var errNoCluster = errors.New("not every member serves what was restored")

// recover makes a cluster of the snapshot. It returns once every member serves and
// has reported its hash, or will not.
func (r *rehearsal) recover(ctx context.Context) error {
	r.seen.raised = true
	if r.report.Runtime == "process" { // whose hosts share our disk
		const walBytes = 128 << 20
		if err := snapshot.HasRoom(r.scratch, int64(len(r.members))*(r.size+walBytes)); err != nil {
			return err
		}
	}
	r.quota()
	if err := r.certify(); err != nil {
		return err
	}
	r.say(harness.StepEvent, "", "restoring it on %s at once", text.Count(len(r.members), "host"))
	r.seen.begun = time.Now()
	err := r.everywhere(func(m *member) error { return r.restore(ctx, m) })
	if err := errors.Join(err, r.discard()); err != nil || !r.all(func(m *member) bool { return m.report.Restore > 0 }) {
		return err
	}
	for i, m := range r.members {
		if i > 0 {
			// At once they can lose 1–2 s to each other's half-open listeners.
			select {
			case <-time.After(30 * time.Millisecond):
			case <-ctx.Done():
				return context.Cause(ctx)
			}
		}
		if err := r.launch(ctx, m); err != nil {
			return err
		}
	}
	writing, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var writer crew.Crew
	writer.Go(func() { r.firstWrite(writing) })
	if err = r.everywhere(func(m *member) error { return r.await(ctx, m) }); err == nil {
		r.compare(ctx)
	}
	if !r.seen.serving {
		stop(errNoCluster)
	}
	writer.Wait()
	return err
}

// quota raises the members' quota if the snapshot nearly fills the default one. A
// quota is a flag of the members, and not in the snapshot.
func (r *rehearsal) quota() {
	flag := harness.RaisedQuota(r.plan.args, r.size)
	if flag == "" {
		return
	}
	r.plan.args = append(r.plan.args, flag)
	r.note("the members were started with --%s, because the snapshot nearly fills or exceeds etcd's default of 2 GiB; your members need that flag too, or they refuse writes", flag)
}

// restore restores the snapshot on a host. If etcdutl refuses it, that is the
// member's problem and not an error.
func (r *rehearsal) restore(ctx context.Context, m *member) error {
	limit := r.weight(restoreDeadline)
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("the time limit of %v passed: %w", limit, context.DeadlineExceeded))
	defer cancel()
	begun := time.Now()
	if err := r.place(ctx, m); err != nil {
		return err
	}
	m.report.Place = milliseconds(time.Since(begun))
	begun = time.Now()
	out, err := m.host.Run(ctx, fmt.Sprintf("etcdutl snapshot restore %s --data-dir %s --name %s --initial-advertise-peer-urls %s --initial-cluster-token %s --initial-cluster %s%s && rm -f %[1]s",
		snapshotPath, harness.DataDir, m.name, m.peer, token, r.initialCluster(), r.unchecked()))
	if err != nil {
		return err
	}
	if out.ExitCode != 0 {
		return r.unrestored(m, out)
	}
	m.report.Restore = milliseconds(time.Since(begun))
	r.say(harness.StepEvent, m.name, "restored in %d ms", m.report.Restore)
	return nil
}

func (r *rehearsal) launch(ctx context.Context, m *member) error {
	if err := r.certifyHost(ctx, m.host); err != nil {
		return err
	}
	flags := harness.ChangeFlags(harness.BirthFlags(m.name, m.peer, m.client, r.initialCluster(), "new", token), r.plan.args...)
	return m.host.Upload(ctx, harness.ManifestPath, 0o600, strings.NewReader(harness.Manifest(m.name, flags)))
}

func (r *rehearsal) place(ctx context.Context, m *member) error {
	const mode = 0o400
	if p, ok := m.host.(placer); ok {
		return p.Place(ctx, snapshotPath, mode, r.scratch)
	}
	return m.host.Upload(ctx, snapshotPath, mode, r.copy())
}

// unrestored distinguishes a fault of the host, which is an error, from one of the
// snapshot. The output of etcdutl is not shown, because it may quote keys and values.
func (r *rehearsal) unrestored(m *member, out harness.Output) error {
	switch {
	case diskfull.In(out.Stderr):
		return fmt.Errorf("restore the snapshot on %s: %w", m.name, syscall.ENOSPC)
	case out.ExitCode > 125: // not run, not found, or ended by a signal
		return fmt.Errorf("restore the snapshot on %s: etcdutl ended with status %d\nhint: did memory run out? (see dmesg)", m.name, out.ExitCode)
	}
	m.report.Problem = fmt.Sprintf("etcdutl snapshot restore ended with status %d; what it said is not shown, because it may quote keys and values", out.ExitCode)
	r.say(harness.WarningEvent, m.name, "%s", m.report.Problem)
	return nil
}

// await waits until a member serves and has returned its hash. If it does not in time,
// its record says why; an error means that the harness broke.
func (r *rehearsal) await(ctx context.Context, m *member) error {
	ctx, cancel := within(ctx, r.weight(serveDeadline))
	defer cancel()
	begun := time.Now()
	if err := r.answers(ctx, m); err != nil {
		return r.problem(ctx, m, err)
	}
	m.report.Up = milliseconds(time.Since(begun))
	var hashing crew.Crew
	var hashed harness.MemberHash
	hash := func() {
		begun := time.Now()
		hashed = observe.HashesWithin(ctx, []observe.Target{r.target(m)}, r.report.Snapshot.Revision, r.weight(serveDeadline))[0]
		m.report.HashKV = milliseconds(time.Since(begun))
	}
	if !r.byPassword() {
		// A hash needs no leader, so it is computed while one is elected.
		hashing.Go(hash)
	}
	err := r.serves(ctx, m)
	if r.byPassword() && err == nil && m.unasked == "" {
		hash() // logging in needs one
	}
	hashing.Wait()
	if err != nil {
		return r.problem(ctx, m, err)
	}
	if m.unasked == "" {
		r.took(m, hashed)
	}
	return nil
}

// took records a member's hash, or why there is none. A member that has not reached
// the snapshot's revision lacks data.
func (r *rehearsal) took(m *member, hashed harness.MemberHash) {
	switch {
	case hashed.Error != "" && hashed.Reached > 0:
		m.report.Hash, m.report.HashKV, m.report.Problem = "", 0, hashed.Error
	case hashed.Error != "":
		m.report.Hash, m.report.HashKV, m.unhashed = "", 0, hashed.Error
	default:
		m.report.Hash, m.report.Compact = fmt.Sprintf("%08x", hashed.Hash), max(hashed.CompactRevision, 0)
		r.say(harness.StepEvent, m.name, "serves, and hashes to %s at revision %d", m.report.Hash, hashed.Revision)
	}
}

// problem records what a member did not do. If the rehearsal was cancelled, that is
// returned as an error.
func (r *rehearsal) problem(ctx context.Context, m *member, err error) error {
	if how, dead := m.dead(); dead {
		return r.startless(m, how)
	}
	if errors.Is(context.Cause(ctx), context.Canceled) || errors.Is(err, harness.ErrAgentLost) {
		return err
	}
	m.unasked = err.Error() // it runs, and may only be slow
	r.say(harness.WarningEvent, m.name, "%v", err)
	return nil
}

// startless handles an etcd that ends whenever it is started, because of the user's
// flags or of what was restored.
func (r *rehearsal) startless(m *member, how string) error {
	lines := m.log.lines()
	if len(r.o.EtcdArgs) > 0 || slices.ContainsFunc(lines, diskfull.In) {
		return fmt.Errorf("etcd on %s does not start: it ended %d times, the last time it %s; its last lines:\n%s\nhint: without --etcd-arg this would be the snapshot's fault; with it, the flag may be the cause",
			m.name, startsAllowed, how, strings.Join(lines, "\n"))
	}
	m.report.Problem = fmt.Sprintf("etcd does not start from what was restored: it ended %d times, the last time it %s", startsAllowed, how)
	m.lastWords = lines
	r.say(harness.WarningEvent, m.name, "%s", m.report.Problem)
	return nil
}

const (
	lookEvery  = 20 * time.Millisecond
	lookWithin = time.Second // one look
)

// await polls a condition until it holds, or give returns an error, because it never will.
// If ctx ends first, the error names the condition and what was last seen.
func await(ctx context.Context, what string, look func(context.Context) (ok bool, seen string), give func() error) error {
	return wait.UntilOr(ctx, lookEvery, what, func(ctx context.Context) (bool, string, error) {
		asked, cancel := context.WithTimeout(ctx, lookWithin)
		defer cancel()
		ok, seen := look(asked)
		if ok || give == nil {
			return ok, seen, nil
		}
		return false, seen, give()
	})
}

// answers waits until a member has read its data, so that it answers at all, even if it
// refuses for want of a user.
func (r *rehearsal) answers(ctx context.Context, m *member) error {
	c, err := client.New([]string{m.host.ClientAddress()}, r.tls)
	if err != nil {
		return err
	}
	defer c.Close()
	return await(ctx, "etcd on "+m.name+" answers", func(ctx context.Context) (bool, string) {
		_, err := c.Get(ctx, "\x00", clientv3.WithCountOnly(), clientv3.WithSerializable())
		return err == nil || refused(err), fmt.Sprint(err)
	}, m.ended)
}

// serves waits until a member answers a linearizable read, which takes a quorum. etcd
// checks the user's rights after that. If the login is refused, the member could not be
// asked, which is not its fault.
func (r *rehearsal) serves(ctx context.Context, m *member) error {
	var c *clientv3.Client
	defer func() {
		if c != nil {
			_ = c.Close() // it was only asked
		}
	}()
	return await(ctx, "etcd on "+m.name+" serves", func(ctx context.Context) (bool, string) {
		if c == nil {
			var err error
			if c, err = r.dial([]*member{m}); err != nil {
				if refused(err) {
					m.unasked = err.Error()
				}
				return refused(err), err.Error()
			}
		}
		_, err := c.Get(ctx, "\x00", clientv3.WithCountOnly())
		return err == nil || refused(err), fmt.Sprint(err)
	}, m.ended)
}

// compare compares the members' hashes, for which they must be compacted alike, and
// records when the cluster had recovered.
func (r *rehearsal) compare(ctx context.Context) {
	alike := func() bool {
		return r.all(func(m *member) bool { return m.report.Compact == r.members[0].report.Compact })
	}
	if r.all(func(m *member) bool { return m.report.Hash != "" }) && !alike() {
		for i, hashed := range observe.HashesWithin(ctx, r.targets(), r.report.Snapshot.Revision, r.weight(serveDeadline)) {
			r.took(r.members[i], hashed)
		}
	}
	r.seen.serving = r.all(func(m *member) bool { return m.report.Up > 0 && m.report.Problem == "" && m.unasked == "" })
	equal := r.all(func(m *member) bool { return m.report.Hash != "" && m.report.Hash == r.members[0].report.Hash }) && alike()
	if r.seen.serving && equal {
		took := time.Since(r.seen.begun)
		r.report.Phases.Serving, r.report.Phases.Recovered = milliseconds(took), milliseconds(r.seen.fetched+took)
		r.say(harness.ServiceEvent, "", "every member serves and holds the same, after %.3f s", took.Seconds())
	}
}

func (r *rehearsal) all(holds func(*member) bool) bool {
	return !slices.ContainsFunc(r.members, func(m *member) bool { return !holds(m) })
}

// collected puts the members' records into the report.
func (r *rehearsal) collected() {
	r.seen.lastWords, r.seen.unasked, r.seen.unhashed = map[string][]string{}, map[string]string{}, map[string]string{}
	for _, m := range r.members {
		r.report.Hosts = append(r.report.Hosts, m.report)
		r.report.Phases.Restore = max(r.report.Phases.Restore, m.report.Restore)
		r.seen.lastWords[m.name], r.seen.unasked[m.name], r.seen.unhashed[m.name] = m.lastWords, m.unasked, m.unhashed
	}
}

// unchecked is the flag for a database without a checksum, "" for a snapshot.
func (r *rehearsal) unchecked() string {
	if r.o.SkipHashCheck {
		return " --skip-hash-check"
	}
	return ""
}
