// Package fault holds the ways in which firedrill damages a cluster. Each fault is a plain value that prints as what it
// does. Inject returns once the damage has taken effect, and nothing here repairs it. (If a killed etcd restarts, its host's
// supervisor did that.)
//
// It reaches hosts and their etcd only through harness.Host and by HTTP, never through a runtime.
package fault
