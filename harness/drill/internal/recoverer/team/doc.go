// Package team implements recovery by people on a game day. The players work in shells, a facilitator watches and can inject
// more faults, and a dashboard (package harness/internal/gameday) shows the cluster's state.
//
// # The alarm and the goals
//
// The alarm names a symptom: failing or slow writes, a failing health check, an etcd alarm, members with different data, or
// deleted keys. If a fault has shown none 15 seconds after it has taken effect, the alarm fires anyway. A --notice after the
// fault fires it too, at first without a symptom.
//
// Some goals ask for more than a disaster's checks require. For example, "as little data as possible is lost" allows a restore
// after `quorum-lost`.
//
// Without the user's own backup job, `backups-kept` requires only the workstation's copies. The command that removed a backup is
// known only in system containers.
package team
