// Package process is the runtime that needs nothing but our own binary. A host is a chroot
// into its own directory, with its own loopback addresses, and its agent is the only way in.
//
//   - Addresses. Each rack has a loopback block 127.x.y.0/24. Its hosts are .1, .2, … with
//     etcd's registered ports. A listening socket claims the block, also against other
//     users, and the kernel releases it with our process. The address that a host has left
//     is held in the same way.
//   - Disk. A host's root is base/<drill>/rack/hosts/<name>/root. It is removed with the rack.
//   - Power. Where the kernel allows it (for root with CAP_SYS_ADMIN, or in a user
//     namespace), the agent is the first process of a PID namespace, and the kernel ends all
//     others with it. Elsewhere (root in a plain container), processes that are chrooted into
//     the host's directory are found in /proc and ended.
//   - Death of the harness. The agent ends when its standard input does, and has a
//     parent-death signal; see agent.Parent.
//
// A chroot cannot contain a hostile program that runs as root, but hosts run only etcd, its tools and the agent's own commands.
// The chroot's purpose is to confine paths, symlinks and `rm -rf` to the host's disk.
//
// Package harness/container is an alternative runtime. This package does not depend on containers, clients or scenarios.
package process
