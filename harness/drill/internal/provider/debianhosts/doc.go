// Package debianhosts is the site.Provider for system containers: Debian hosts that boot systemd and run etcd from the user's
// own configuration files, plus a workstation.
//
// # Units that etcd requires
//
// systemd starts the dependencies of etcd's unit, as on the user's node. At etcd's first start, the drill replaces these with
// stubs:
//
//   - a required unit that is missing or fails
//   - a required device, such as `dev-sdb.device`
//   - a dependency that keeps etcd waiting for 20 s, such as a service that attaches a cloud volume
//
// The result lists each stub under `assumed`, and a replacement host gets the same ones. A stub creates no file, device or mount.
// If the unit mounts etcd's disk, declare the mount point.
//
// The stub of a device, a mount or a socket never becomes active. If a unit binds to one, or has an inactive unit in
// `Requisite=`, the host's copy gets `Requires=` in the place of its `BindsTo=` and `Requisite=`. The result lists that too. A
// runbook that installs the original unit again cannot start it.
//
// The conditions and the `ExecStartPre=` commands of etcd's own unit stay as they are. If the cluster does not start, the error
// names the waiting unit, or the container whose health check fails.
//
// # Files that a reboot removes
//
// Each boot restores the cluster's files in /run and /dev/shm, and the drill's certificates there and in /tmp. On the user's
// nodes a unit or an agent must do that, so the result lists it under `assumed`. Locks, PID files and the state of the system's
// own services, such as /run/systemd, are not copied.
//
// If etcd's settings or certificates are among these files, the drill cannot know what a boot supplies after some disasters.
// `certificates-expired` is then inconclusive. So is a drill that fails with new addresses or with `--replacement empty`.
//
// # Other units
//
// When etcd first serves, the drill enables and starts the long-running services among the files. Such a service has `WantedBy=`,
// and either `Restart=` or the type `notify` or `forking`. The drill leaves out:
//
//   - a second etcd, which the result lists under `assumed`
//   - a service with a timer, or with the type `oneshot`. Timers do not run, but one can be the backup job.
//   - a script, `sh` or `etcdctl` without `Restart=always`
//
// A service is replaced by a stub if the host lacks its program, or if it does not stay up for its first seconds. A stub does
// nothing, but keeps the service's dependencies. After the recovery all these services must be running and enabled.
//
// If etcd is a unit, the user's kubelet, containerd and CRI-O units become stubs. The kubelet's must be running and enabled at
// the end.
//
// # Nodes without etcd
//
// Such nodes get the clients' certificates and no backups. The drill neither damages nor restarts them. If they or the members
// have static Pods, they get the simulated kubelet. With --kubernetes they do not join as nodes.
//
// # Wrappers for etcdctl
//
// A script of the user's with the name `etcdctl` or `etcdutl`, such as `all/usr/bin/etcdctl`, takes precedence over the drill's
// program. Without `system.tools`, the host has the drill's program at each absolute path by which that script calls it. If that
// is in /usr/local/bin, the program comes first on the `PATH`, as on the user's node.
//
// # Names under other domains
//
// A node's name or alias also resolves under any other domain, such as `db-1.corp.example`, unless two nodes share its first
// label. ssh trusts that name, and the drill adds it to the certificates that it has issued to etcd. The result lists it under
// `assumed`. The name counts as missing for a certificate that the runbook issues without it, for an API server, and for
// Paramiko's check of host keys.
//
// If the first label has no number, as in `backup.corp.example`, the name may be another server's. A failure whose error has that
// name makes the drill inconclusive.
//
// # Mount points
//
// A mount point is a bind mount, and the host's /etc/fstab does not list it. Unless it is the disk that can fail, `df` shows the
// space of its parent, and it has its parent's device number. So `find -xdev` and `rm --one-file-system` do not stop at it.
//
// These mount points are not reproduced:
//
//   - one inside a Docker volume. The dry run says so.
//   - one that etcd reaches through a symlink, as with `/var/lib/etcd -> /mnt/ssd`. The host has an ordinary directory in the
//     place of the link. The import names that mount point in a note.
//   - one inside the disk that can fail, on hosts without a user namespace. firedrill refuses that drill.
//
// A mount and its files survive a reboot or a power failure. A replacement host has an empty one, which belongs to etcd's user,
// but to root on an empty machine.
//
// # The first start
//
// If the container runs an entrypoint or a script before etcd, the drill first starts it on an empty volume, as the user's node
// once did. It then adds its own data and starts the container again. The users, roles and keys from the first start stay, and so
// do the other files in the volume. With --preload-from, the keys come only from the user's snapshot. The drill is inconclusive
// if the recovery fails at a key of the first start that the snapshot lacks.
//
// If the image enables authentication, `auth` in `cluster.yaml` is optional. A password in `passwords` overrides the
// entrypoint's.
//
//   - The other services of a Compose project start only the second time, unless etcd depends on them.
//   - The entrypoint counts as finished when etcd runs alone in its container. If other processes stay, the drill waits for 30 s,
//     and lists that under `assumed`.
//   - The drill is inconclusive if the container fails during the first start, even if Docker restarts it. So it is if that start
//     takes two minutes, or writes keys with the v2 API.
//   - The hosts are offline, so a setup may be incomplete. The signs are a failed look-up, an address that has not responded, a
//     missing file in /run/secrets in the container's log, or users without authentication. They explain a failure at a missing
//     user, role or key, and no other. If authentication stays off, they also prevent a pass, unless `cluster.yaml` has
//     `auth: none`. An ignored failure of ExecStartPost= gets a warning and an entry under `assumed`.
//     A setup that skips authentication without any of these signs looks like one that has none. Only the real nodes can tell, so
//     the import asks them, and a drill without authentication lists that under `assumed`.
//
// The same applies to a unit that runs a shell in ExecStart= or ExecStartPost=. Its data directory exists, and is empty.
// There a failed look-up allows a pass if the script ignores that call, as with `|| true`, and no file enables authentication.
// A shell in ExecStartPre= gets no such start, because it may refuse one on purpose. That is listed under `assumed`, and a
// failure for lack of a user or a role is inconclusive.
//
// The dry run only previews the files. If Docker starts etcd with another data directory, name or advertised URL, the drill stops
// before the disaster and names the difference. etcd's client port does not have to be published.
package debianhosts
