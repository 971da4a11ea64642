// Package rehearse restores a user's snapshot into a temporary cluster and checks the result: the file is intact, the
// hosts' etcdutl restores it, every member serves the same data, and the cluster accepts writes, survives restarts and
// survives the loss of a member.
//
// It is separate from drill because there is no disaster and no traffic. Once the cluster serves, it runs the drills'
// post-recovery tests and their checks.
//
// The source is opened for reading only. Hosts get the snapshot from an unnamed temporary file, which disappears even if
// this process is killed. Keys, their prefixes and values are never kept or reported.
//
// A damaged file is a finding, and so is a directory or bucket without a snapshot. An error of Run means that nothing is known
// about the snapshot, because it could not be reached or firedrill itself failed.
//
// # Encryption configurations
//
//   - resources: A resource uses its own providers, otherwise those of `*.GROUP`, and then those of `*.*`.
//   - unlisted resources: Plain values can be read, and encrypted ones cannot.
//   - `identity`: A plain value of a listed resource needs it.
//   - keys: Every key whose name matches is tried, in order. Names may contain colons, and need not be unique.
//   - keys of the same name: With `aescbc`, the API server cannot read about one value in 256 if an earlier key of the resource
//     has the same name.
//   - `kms`: Only the plugin has the key, so the check is inconclusive. It fails if the file has no plugin of that name.
//   - several YAML documents: Only the first counts.
//
// Custom resources, CBOR and any --etcd-prefix work. Values that are not API objects are skipped, such as `masterleases/`,
// `ranges/` and `compact_rev_key`.
//
// # Expected keys and certificates
//
// --expect-key may be repeated, and ignores deleted keys. A snapshot that contains only Events gets a warning (`only_events` in
// JSON), which does not change the verdict.
//
// PEM certificates are found in any value, such as a TLS Secret, a ConfigMap or a webhook's `caBundle`. Encrypted values are
// searched only with --encryption-config, and bootstrap data only with --token-file.
//
// With --no-keys the values are still read, but the checks and the notes name no Kubernetes resource.
//
// # The program of --verify with Kubernetes
//
// The program inherits neither the user's own `KUBECONFIG` nor variables that begin with `KUBERNETES_` or `HELM_KUBE`, but it is
// not isolated. It also sees a few objects that the API server writes for itself.
//
// An API server exits within a minute if it cannot read its roles, priority classes or services. firedrill restarts it, and a
// failure of the program is then inconclusive.
package rehearse
