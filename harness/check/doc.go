// Package check holds the checks: pure functions from evidence to a result.
//
// The exported fields of a check are its parameters. They are stored with the evidence, so that it can be evaluated again years
// later. A check reads the operation log through the iterators of Evidence, and uses no network, file or clock. Linearizability
// is checked by Porcupine and the model from etcd's robustness tests.
//
// The zero verdict is Inconclusive. A check that returns it names the missing evidence. Held needs a minimum of evidence.
//
// # Terms
//
//   - harness.Struck is the moment at which the drill injects its fault.
//   - The operation log (Evidence.Ledger) records every request of the drill's clients, and its response.
//   - A write is unanswered, or of unknown outcome, if its client did not learn whether it took effect.
//   - A restore or a forced new cluster replaces the old history of revisions with a new history.
//   - The recovery point, or cut, is the last revision of the old history that the new history has kept.
//   - A post-recovery test (harness.Trial) is a test of the recovered cluster, such as a restart of every host.
//
// # The model of linearizability
//
// After a restore, the model evaluates both the old history and the new one.
//
//   - The model is not independent of firedrill's own checks, because they decide at which revision the old history ends, and to
//     which history each operation belongs.
//   - It checks transactions and single-key reads. Unlike etcd's tests, it ignores watches and key versions.
//   - An unanswered write may have taken effect among the lost revisions. If a response depends on that write, firedrill tries up
//     to 64 placements. The finding is inconclusive if none fits.
//
// # Stopping an etcd that is down already
//
// If a disaster has left etcd down, a stop has no effect. `stopped-before-restore` then accepts these attempts:
//
//   - The manifest was away while the kubelet ran.
//   - The runbook called `systemctl stop`, `is-active` or `show` for etcd's unit.
//   - The runbook called `crictl`, `ctr`, `pidof`, `pgrep`, `pkill` or `killall`.
//
// A call does not count if etcd's supervisor then restarted etcd. Calls by an absolute path are not seen.
//
// # A stop at a complication
//
// The runbook must leave the cluster in a safe state:
//
//   - Every serving member must have the data required for that disaster, or all writes. An empty cluster is unsafe, because it
//     accepts client writes.
//   - If the cluster was available when the runbook started, it must be available afterwards. With `disk-full`, this applies only
//     if the runbook stopped a member, because the full disk alone can cause an outage.
//   - Every member that responds must be as protected as before: authentication is still enabled, and no port has been opened to
//     clients without credentials. A disabled unit or a firewall rule is allowed, because it may be how the runbook stops safely.
//   - No member that responds may have `force-new-cluster` at its next start. The drill reboots a host whose files may have it,
//     and reads the settings.
//
// These limits apply:
//
//   - The drill is inconclusive if the only copy of the data may be in an archive, or on this machine without --cluster. The same
//     applies if etcd has a separate --wal-dir and the recovery did not succeed.
//   - With authentication but without TLS, a stop without a quorum is inconclusive if etcd runs in Docker or without --cluster,
//     because the drill cannot tell whether authentication is still enabled.
//   - Hazards are checked only with --strict, because the drill without a complication shows them.
//   - A documented procedure hangs if it waits for a member that never becomes healthy.
//
// # A recovery despite a complication
//
// The full disk must have free space again. The unreachable host comes back with its old disk:
//
//   - If it serves within 30 s, all required checks apply to it, so stale data or a second cluster fails the drill.
//   - Otherwise only the other members are checked, even if it is still in their member list. If only two are left,
//     `survives-one-member-loss` is not checked.
//
// # Behavioural checks
//
// Four checks test that the cluster behaves as safely as before: `credentials-required`, `users-bind`, `backup-job-works` and
// `quota-has-room`.
//
//   - A client without credentials connects from each member's own host, to every client and peer address that etcd listens on.
//     Metrics ports and Unix sockets are not tested.
//   - The backup job runs on one host after another until it succeeds. Its snapshot is verified and not kept.
//   - Unless the user configures a job, the drill's job runs. So in system containers each client certificate that the files name
//     must also still be accepted, on every host.
//
// A drill leaves out `credentials-required` if --expect-setting declares an open port: a listening URL with `http://`, a trusted
// CA that is dropped, or `client-cert-auth`, `peer-client-cert-auth` or `auth` switched off.
//
// # Problems before the disaster
//
// A problem that the recovery changes, for example to another temporary directory, counts as the recovery's. If the recovery adds
// a problem, the finding names that host's old problems too.
package check
