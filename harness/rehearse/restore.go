package rehearse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	// snapshotPath is where the hosts have the snapshot until it is restored.
	snapshotPath = "/root/snapshot.db"
	token        = "firedrill-rehearsal"
)

// checkDiskSpace returns an error if the hosts use our disk, and it is too small for them.
func (r *rehearsal) checkDiskSpace(ctx context.Context, rt harness.Runtime) error {
	const walBytes = 128 << 20
	if !optional.UsesTempDisk(ctx, rt) {
		return nil
	}
	each := r.report.Source.Bytes + walBytes
	if rt.Name() != "process" { // only processes get a link to the snapshot
		each += r.report.Source.Bytes
	}
	return snapshot.HasRoom(r.scratch, int64(len(r.plan.hosts))*each)
}

// restore restores the snapshot on all hosts at once, and starts a cluster from it.
func (r *rehearsal) restore(ctx context.Context) error {
	// The quota is a flag of the members, and not in the snapshot.
	if flag := harness.RaisedQuota(r.plan.args, r.report.Source.Bytes); flag != "" {
		r.plan.args = append(r.plan.args, flag)
		r.note("the members were started with --%s, because the snapshot nearly fills or exceeds etcd's default of 2 GiB; your members need that flag too, or they refuse writes", flag)
	}

	r.chooseLogin()
	if err := r.issueCertificates(ctx); err != nil {
		return err
	}
	if err := r.openPlainEndpoints(); err != nil {
		return err
	}

	r.say(harness.StepEvent, "", "restoring the snapshot on %s", words.Count(len(r.members), "host"))
	defer crew.InBackground(ctx, r.otherLoad.Measure)()
	r.restoreBegun = time.Now()
	r.seen.restoreBegan = r.restoreBegun.Sub(r.start)
	err := crew.Do(r.members, func(m *member) error { return r.restoreOn(ctx, m) })
	r.seen.waited = r.seen.fetched + time.Since(r.restoreBegun)
	if err := errors.Join(err, r.discard()); err != nil || slices.ContainsFunc(r.members, func(m *member) bool { return m.report.Restore == 0 }) {
		return err
	}
	return r.startCluster(ctx)
}

// restoreOn copies the snapshot to a host and runs etcdutl on it. If etcdutl refuses the file, that is recorded as the
// member's problem and is not an error.
func (r *rehearsal) restoreOn(ctx context.Context, m *member) (err error) {
	ctx, cancel := within(ctx, r.scaled(restoreDeadline))
	defer cancel()

	const mode = 0o400
	begun := time.Now()
	if err := m.Place(ctx, snapshotPath, mode, r.scratch); err != nil {
		return err
	}
	m.report.Place = milliseconds(time.Since(begun))

	command := fmt.Sprintf("etcdutl snapshot restore %s --data-dir %s --name %s --initial-advertise-peer-urls %s --initial-cluster-token %s --initial-cluster %s",
		snapshotPath, harness.DataDir, m.Name(), m.peerURL, token, r.initialCluster())
	if r.o.SkipHashCheck {
		command += " --skip-hash-check"
	}

	begun = time.Now()
	out, err := m.Run(ctx, command+" && rm -f "+snapshotPath)
	if err != nil {
		return err
	}
	if out.ExitCode != 0 {
		return r.restoreFailed(m, out)
	}

	m.report.Restore = milliseconds(time.Since(begun))
	r.say(harness.StepEvent, m.Name(), "restored in %d ms", m.report.Restore)
	return nil
}

// restoreFailed handles a failure of etcdutl. It returns an error if the host is the cause, and otherwise records the failure
// as a problem with the snapshot. etcdutl's output is not shown, because it may quote keys and values.
func (r *rehearsal) restoreFailed(m *member, out harness.Output) error {
	switch {
	case diskspace.IsFullIn(out.Stderr):
		return fmt.Errorf("restore the snapshot on %s: %w", m.report.Host, syscall.ENOSPC)
	case out.ExitCode > 125: // not run, not found, or ended by a signal
		return hint.Add(fmt.Errorf("restore the snapshot on %s: etcdutl exited with status %d",
			m.report.Host, out.ExitCode), "check dmesg to see whether the machine ran out of memory")
	}
	m.report.Problem = fmt.Sprintf("etcdutl snapshot restore exited with status %d; its output is not shown, because it may quote keys and values", out.ExitCode)
	r.say(harness.WarningEvent, m.report.Host, "%s", m.report.Problem)
	return nil
}

// initialCluster returns the value of --initial-cluster.
func (r *rehearsal) initialCluster() string {
	list := make([]string, 0, len(r.members))
	for _, m := range r.members {
		list = append(list, m.Name()+"="+m.peerURL)
	}
	return strings.Join(list, ",")
}
