// Package kubelet runs etcd as a kubelet runs a static pod. It watches the directory of manifests, starts and stops etcd,
// restarts it with a back-off, and keeps its status and its log.
//
// In a system container, this simulated Kubelet acts only while kubelet.service and containerd.service are running, and it
// serves requests from crictl.
//
// On a Kubernetes node, the real kubelet runs etcd, and a Watcher records etcd's starts and exits.
//
// The package does not depend on the agent's sessions or shell, and has no etcd client: only the drill's clients determine
// whether etcd is available.
//
// # How manifests are run
//
//   - The host ignores a manifest that is not a valid Pod, and the report shows the error.
//   - etcd's settings come from `command`, `args`, `env` and --config-file, by etcd's own rules. `$(NAME)` is expanded.
//   - `sh -c 'exec etcd …'` works, with variables, `export`, `env`, `set`, and tests of variables and mount points. Redirections,
//     `echo`, `ulimit`, `umask`, `mkdir`, `chmod` and `sleep` are skipped, and so are `nice` and similar wrappers before `etcd`.
//     A script that runs any other command before etcd makes the drill inconclusive.
//   - A prepared replacement has the lost host's manifest. Its etcd starts when the manifest is changed or moved, the kubelet or
//     containerd is restarted, or the host reboots. It also starts 2 s after data is restored into its empty directory, if
//     nothing else changes there.
//   - etcd runs as a host process, with paths mapped through the Pod's volumes.
//
// A manifest fails `manifests-sound`, even if etcd serves in the drill, if it has:
//
//   - no volume for the data, the write-ahead log, a certificate, a key or the configuration file
//   - the data or the write-ahead log in a `readOnly` mount, or under the host's /tmp, /run or /dev/shm
//   - a `hostPath` that does not match its `type`
//   - neither `hostNetwork` nor a `hostPort`
//   - `restartPolicy: Never`
//   - an HTTP liveness or startup probe with a host (by default the node's address), port or scheme that etcd does not serve
//   - such a probe with `HTTPS`, if etcd requires client certificates
//
// A host sends no probes. It does not simulate resources, security contexts, `valueFrom`, init containers or other Pods: those
// count as missing dependencies. It ignores `image`, and always runs its own etcd. It applies none of the kubelet's own settings,
// and reports a start of the kubelet with others than the node had at its first boot.
package kubelet
