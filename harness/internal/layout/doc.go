// Package layout reads the configuration files of a cluster's nodes, and derives from them how to set up a drill's hosts.
//
// The drill creates the directories of the unit's log files, and of `hostPath` volumes of the type `Directory`.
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
// on the host too. firedrill reads these sources, in this order:
//
//  1. `system.mounts` in `cluster.yaml`, which the import writes: `system: {mounts: {/var/lib/etcd: ext4}}`. A node's own
//     `hosts.NAME.system.mounts` replaces it.
//  2. A mount unit among the node's files, such as `var-lib-etcd.mount`. The host does not get the file, but has an active unit
//     of that name.
//  3. The node's /etc/fstab. A line with `noauto` counts only with `x-systemd.automount`, or if etcd's unit requires the mount.
//  4. etcd's unit, if it names a mount unit in `Requires=`, `BindsTo=` or `Requisite=`, or has `ConditionPathIsMountPoint=` or
//     `AssertPathIsMountPoint=`.
//
// # How a drill provides the images
//
// A name may end with a digest. Only the engine compares it: a Dockerfile or a substitute image takes any digest. If no tag
// specifies the version, only the members' image gets a substitute image, and only if `etcd-version` or a flag gives the version.
//
// A tag with another minor version than the drill's etcd gets no substitute image. For etcd's own container that is an error, and
// a runbook that needs such an image is inconclusive. To test another version on purpose, pass --etcd-version, --etcd-bin or
// --image. It then replaces the version of the user's nodes, and also the server in the user's own image.
//
// The user's own image must have `etcd` in its `PATH` or its working directory, and supplies the hosts' etcd tools. If those are
// missing, are scripts or need musl, the drill's etcd and tools replace the image's. A different or unknown minor version is then
// an error, unless one of these flags chooses the version.
//
// If the image's entrypoint configures etcd, firedrill runs it to determine the settings. The entrypoint has 30 s to call etcd.
// Until it runs again, firedrill detects only edits to mounts, etcd's own variables and the flags in `command`.
//
// Images are found in shell commands, in their variables and --env, in Compose files, and in Ansible's `docker_container`. In
// other text, such as Python, only etcd's images with a tag are found.
package layout
