// Package workload runs the test clients of a drill: writers that behave like Kubernetes, availability probes, a client with
// default settings, leases, a long-lived watcher, and caches like those of Kubernetes components. The clients run throughout
// the disaster. Their responses are recorded in the operation log, and the caches are compared with the cluster at the end.
//
// Like real clients, they do not know what happens to the cluster. They are given endpoints (Announce), and told when to
// use new keys (NextGeneration).
//
// Three rules keep its evidence sound:
//   - keys that were written before the fault are never written after it;
//   - an operation is Acked or Rejected only with proof, see outcome; otherwise it is Unknown;
//   - every answer is recorded with its cluster, member, term and revision.
package workload
