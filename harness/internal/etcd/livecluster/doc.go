// Package livecluster sends requests to the etcd members on a set of hosts. Post-recovery tests, in drills and in rehearsals,
// access the cluster through its Recovered type.
package livecluster
