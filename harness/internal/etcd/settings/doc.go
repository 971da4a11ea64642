// Package settings compares a cluster's settings, users and roles before a disaster with those after its recovery, and
// knows which changes make the cluster less safe.
//
// firedrill determines each member's effective settings from its flags, variables and --config-file. It does so before the
// disaster, after the recovery, and after restarting the hosts, when pending edits take effect. A member on a new host is
// compared with a member that left.
//
// Changes that weaken nothing are reported without failing the drill: a larger quota, another directory or certificate file, the
// `initial-*` and `discovery*` flags, a higher finite limit, a stronger protection, or another log level (although `debug` also
// enables pprof). flags.go classifies every server flag and feature gate. An `experimental-` flag is the same setting as the flag
// or the gate that replaced it. A variable or a key that the member's version of etcd ignores counts as absent. Unknown names are
// only reported.
//
// # Supervision, keys and data
//
// In system containers, these settings are compared too:
//
//   - `unit:Restart` or `pod:restartPolicy` fails the check if etcd is no longer restarted after an error or a fatal signal.
//     `on-failure` is as good as `always`.
//   - `unit:RestartPreventExitStatus` fails the check if it gains a status.
//   - `unit:SuccessExitStatus` fails the check if it gains 1, 2 or `KILL`, and `Restart` is not `always`.
//   - `pod:livenessProbe` fails the check if it is gone.
//   - `kubelet:UnitFileState` fails the check if a kubelet next to etcd's unit is no longer enabled.
//   - `unit:RestartSec` fails the check if it increased to more than a minute.
//   - `unit:StartLimitBurst` or `unit:StartLimitIntervalSec` fails the check if systemd gives up after fewer crashes in a row.
//   - `unit:RuntimeMaxSec` fails the check if it is new or shorter.
//   - `unit:OOMScoreAdjust` fails the check if it is higher.
//   - `unit:User` fails the check if it has become root.
//   - `container:ports` fails the check if other hosts can reach a port that they could not reach before, or a published port is
//     no longer reachable.
//   - `container:network` fails the check if it has become the host's, or the container has left a network, and either has other
//     services in its project or publishes no client port.
//   - `container:user` fails the check if it has become root.
//   - `container:privileges` fails the check if it gains `privileged`, a capability, a device, a namespace of the host or
//     Docker's socket, or loses a restriction such as `read-only`.
//   - `firewall` fails the check if a rule or a policy that drops or rejects packets is new, or gone. On a host that had one, the
//     same goes for a rule that accepts packets.
//   - `mode:PATH` or `owner:PATH` fails the check if an additional user can read or replace a private key, the database or the
//     write-ahead log.
//
// `container:restart` is checked by `manifests-sound` instead. A container that leaves the host's network must publish etcd's
// former client and metrics ports, and keep a loopback port on loopback. Otherwise `container:network` fails.
//
// The order of firewall rules, the contents of sets and `iptables-legacy` are not compared. Neither are Docker's own rules, but
// the user's in `DOCKER-USER` are. `--expect-setting firewall` allows any change of the rules.
//
// With a static Pod, the kubelet's unit is compared, as `kubelet:Restart` and so on. For a container without a unit, dockerd's
// is, as `docker:Restart`. The keys are those of etcd, of its clients and of the CA. A file at a new path is compared with the
// one that the same flag named before.
//
// Access by root, the unit's user and the user `etcd` does not count. Users with sudo do count, because their programs would gain
// access without it. Groups and parent directories are taken into account. For example, a data directory with mode 0755 passes,
// because etcdutl keeps its files private, but `chmod -R 755` fails. ACLs and copies of keys or data are not examined.
//
// Before the disaster, data has mode 0700 and keys 0600, except for the keys that `cluster.yaml` names.
package settings
