// Package workload is the clients of a drill: writers as in Kubernetes, availability probes, a client with stock settings,
// leases, a held watcher, and the caches of long-lived components. They run throughout the disaster. What they were told
// goes to the ledger; the caches are compared with the cluster at the end.
// This package is for firedrill's own use.
//
// Like real clients, they do not know what happens to the cluster. They are given endpoints (Announce), and told when to
// use new keys (NextGeneration).
//
// Three rules keep its evidence sound:
//   - keys that were written before the strike are never written after it;
//   - an operation is Acked or Rejected only with proof, see outcome; otherwise it is Unknown;
//   - every answer is recorded with its cluster, member, term and revision.
package workload
