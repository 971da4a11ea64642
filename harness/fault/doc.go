// Package fault provides the faults with which firedrill damages a cluster. Each fault is a plain value whose String method
// describes the damage. Inject returns once the damage has taken effect. This package never repairs anything, although a host's
// supervisor may restart an etcd that was killed.
//
// It reaches hosts and their etcd only through harness.Host and by HTTP, never through a runtime.
package fault
