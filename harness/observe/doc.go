// Package observe asks a cluster about itself: each member's view, the hash of its data, every key, the leases, and what a
// survivor still reads.
// This package is for firedrill's own use.
//
// It does not share clients with the traffic: each question uses a new one, so that no old connection affects the answer.
// Each request has a time-out, and what could not be asked is recorded as not seen.
//
// It only reads from the cluster, and writes the ledger's final record. It knows no host, fault or procedure.
package observe
