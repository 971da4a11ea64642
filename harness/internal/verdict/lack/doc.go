// Package lack recognises error messages about missing dependencies, and decides which of them prevented a runbook or a backup
// job from doing its work. It sees only evidence, so a stored drill is judged the same way as a new one.
//
// A sighting (harness.Sighting) is the observation that a program, a file, an address or another dependency was missing. If the
// user's real machines may have that dependency, the sighting is confirmed as a harness.Lack: a shortcoming of the drill's
// environment. Otherwise it is a mistake in the runbook. A Lack is fatal if the recovery may have needed the dependency.
//
// # Kinds
//
//   - `program`: `aws`, /opt/bin/etcdctl, or `yum` for Ansible's module
//   - `python-module`: `docopt`
//   - `ansible-module`: a module, a filter or a role of a collection
//   - `unit`: `patroni`
//   - `object`: `deployment/coredns` or another of the user's workloads, on Kubernetes nodes
//   - `image`: `busybox`, in a host's Docker
//   - `container`: `docker stop kube-apiserver`, or Compose 1's name `kv_etcd_1`
//   - `network`: a name or an address outside the drill, `apt-get install`
//   - `privilege`: `modprobe`, `podman`, some CPU limits, a `mount` that fails, or `iptables` without a user namespace
//   - `file`: one that was not copied, one outside the directory in which it starts, or one in a container of the simulated kubelet
//   - `login`: `etcdctl auth enable` on a cluster without authentication
//   - `password`: etcd refuses a user or a password that `cluster.yaml` does not have
//   - `ssh-port`: `ssh -p 2222`
//   - `port`: `wait_for: {port: 6443}` without --kubernetes, or the port of a stub
//   - `manifest-part`: a Pod that restores, an init container, `valueFrom`
//   - `variable`: `REALLY` in `[ "$REALLY" = 1 ] || exit 1`, or under `set -u`
//   - `answer`: `read`, `input()`, Ansible's `pause`, an editor
//
// # Failures attributed to a missing dependency
//
//   - The affected command ended the runbook, or led to its `exit`.
//   - A later command needed a variable that the affected command should have set, or a file among its arguments, such as a
//     download.
//   - The runbook exited after an existence test, as in `command -v kubectl || exit 1`. The test alone does not count.
//   - An uppercase variable was unset, and either expanding it failed or a test of only variables led to `exit`.
//   - A loop waits for the dependency. firedrill stops it after three iterations and 5 s. Counted loops get 30 s. So do loops in
//     untraced scripts, with at least six iterations.
//
// A script that is written into an `ssh` or `sh -c` command is not traced. A harmless command in it is not the cause if the
// script goes on without testing it. Otherwise the dependency is the cause, unless another program reports an error later. The
// script's own `echo` and `printf` do not count as such errors. In an untraced file, they do if they look like `Error: …`.
//
// Override variables are an exception. If a runbook fails because of a complication, tests `FORCE` and stops, `FORCE` does not
// count as missing, provided that only tests, messages and comments name it. Variables used by commands, and unanswered prompts,
// still count. firedrill cannot detect that a program such as `aws` reads a tested variable from its environment.
//
// # Failures before a missing dependency
//
// A missing dependency does not excuse earlier mistakes.
//
//   - The runbook changed a member's files and started it for the last time, and etcd exits. These checks still fail:
//     `every-member-serves`, `service-restored`.
//   - The runbook started a member for the last time, on restored or empty data, and it serves. These checks still fail:
//     `cut-at-snapshot`, `cut-at-survivor`, `nothing-lost`.
//   - The last `snapshot restore` on a host failed. All the checks above still fail.
//
// The drill stays inconclusive if the runbook handles the failure with `if` or `||`. The same applies to failures in Ansible or
// Python, and to a failed restore in a pipeline that ends with status 0.
//
// # Commands that may be needed
//
// A script without `set -e` continues after a missing `kubeadm` or `aws`. firedrill cannot know what that command would have
// done, so it does not blame the runbook. Only these omissions are considered harmless:
//
//   - a command with `|| true`, and a task whose failure the playbook allows
//   - a read-only command whose result is not used in a variable, test, loop or change: a subcommand such as `status` or `list`,
//     and `kubectl` unless it enters or runs a Pod
//   - a notification: `curl` without a download, and `mail`, `mailx`, `msmtp`, `mutt`, `notify-send` and `sendmail`
//   - a missing unit or package repository, and a missing port unless `etcdctl` needs it
//   - a command in a trap or before the `exit` of a script that had failed already
//
// Names must match exactly.
//
// # Backup jobs
//
// A job that did not do its work is judged as a runbook that ended at the command at fault, whatever its exit status. A failed
// `snapshot save` is not excused by what later commands lack. The command at fault may also have missed a mount, earlier backups,
// or a file that the job does not create itself: see NodeState.
//
// # Parts of manifests
//
// The simulated kubelet runs only etcd. Any other part of a manifest counts as missing if the recovery adds or changes it. If the
// drill does not pass, the effect is:
//
//   - another Pod or container, or a new command for one: inconclusive
//   - an init container, or a field such as `lifecycle`, `valueFrom` or `hostAliases` in etcd's Pod: inconclusive
//   - a field that only restricts etcd, such as `resources` or `securityContext`; a misspelled field; etcd's `image`; a flag of
//     another Pod: no effect on the verdict
//
// An etcd init container that can write to the host counts at each start of etcd, even if the recovery did not touch it.
// `unimitated` in `evidence.json` lists all parts.
//
// # Evidence
//
// `runbook_trace` in `evidence.json` lists up to 500 missing dependencies of each kind and, if there are any, each shell's last
// 64 commands. `backup_job.trace` lists the backup job's missing dependencies. `firedrill check` re-evaluates which were fatal,
// but cannot reclassify mistakes without the files.
//
// # Limits of detection
//
// Detection works in bash, in sh runbooks and in the system's Python, even in pipelines or with `2>/dev/null`. It also covers
// `sudo`, `env`, `timeout`, `xargs`, `nohup`, `systemctl`, `apt`, `apt-get` and `mount` with their usual options.
//
//   - Elsewhere, as in `sh -c` and Ansible's `shell`, detection relies on the error message. Without one, the command must end a
//     step, be its `until` condition, or start a failed task's only pipeline.
//   - firedrill misses connection attempts abandoned within 0.2 s, IPv6 attempts in a cluster without IPv6, non-IPv4 lookups, and
//     attempts by units that the runbook starts.
//   - A refused connection is seen in Ansible's modules, in Python's `connect`, and in `curl`, `wget` and `nc -z` with an
//     explicit port. It is not seen in other programs, or in bash's /dev/tcp.
//   - If a script run through one `ssh` call continues past a missing dependency and later fails silently, that dependency may be
//     blamed.
//   - A CPU limit is a missing `privilege` if a Docker library sets it. The same applies to a Compose file of the runbook that is
//     neither in the working directory nor named by `-f`.
package lack
