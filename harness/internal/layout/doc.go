// Package layout reads the configuration files of a cluster's nodes, and derives from them how to set up a drill's hosts.
//
// Text files in the data directory are copied, such as RKE2's `config`. The drill creates the directories of the unit's log
// files, and of `hostPath` volumes of the type `Directory`.
//
// If no node lists exactly the members, as after `kubeadm upgrade`, the list is built from the nodes' names and peer URLs. A
// listed member without a directory counts as one that has left.
//
// Besides the unsupported setups, firedrill refuses a directory in two cases:
//
//   - A node appears to be missing: a listed member has no directory, and all nodes list the same members or their number is
//     even.
//   - etcd's unit cannot be enabled: it has no `WantedBy=` or `RequiredBy=`, and no other unit among the files wants it.
//
// An additional IPv6 listener works, but network faults do not affect it.
//
// # Mount points
//
// If the directory of etcd's database, that of its write-ahead log, or one of their parents is a mount point on a node, it is one
// on the host too. firedrill reads these sources. If several name a directory, the first gives the type of its file system.
//
//  1. `system.mounts` in `cluster.yaml`, which the import writes: `system: {mounts: {/var/lib/etcd: ext4}}`. A node's own
//     `hosts.NAME.system.mounts` replaces it.
//  2. A mount unit among the node's files, such as `var-lib-etcd.mount`. The host does not get the file, but has an active unit
//     of that name.
//  3. The node's /etc/fstab. A line with `noauto` counts only with `x-systemd.automount`, or if etcd's unit requires the mount.
//  4. etcd's unit, if it names a mount unit in `Requires=`, `BindsTo=` or `Requisite=`, or has `ConditionPathIsMountPoint=` or
//     `AssertPathIsMountPoint=`. `RequiresMountsFor=` is not enough, because it accepts any path.
package layout
