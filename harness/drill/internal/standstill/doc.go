// Package standstill decides whether a cluster has stopped making progress, so that a drill need not wait for its
// deadlines. It needs evidence for that from every member: a silent one may be loading a large database. It reads no clock
// and asks no host.
package standstill
