// Package observe queries the state of an etcd cluster: each member's status and data hash, the keys, the leases, and the
// revision of a member that has lost quorum.
//
// Each query uses a new client, so that the state of an old connection cannot affect the result. Each request has a timeout,
// and the result of a failed query is recorded as unknown.
//
// The package does not change the cluster's data, and writes only the final dump of the keys. It does not depend on hosts,
// faults or procedures.
package observe
