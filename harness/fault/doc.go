// Package fault provides the faults with which firedrill damages a cluster. Each fault is a plain value whose String method
// describes the damage. Inject returns once the damage has taken effect. This package never repairs anything, although a host's
// supervisor may restart an etcd that was killed.
//
// It reaches hosts and their etcd only through harness.Host and by HTTP, never through a runtime.
//
// # New addresses
//
// After `addresses-changed`, an etcd that listens on an old address reports "cannot assign requested address". With
// `--runtime process`, it reports "address already in use".
//
// # Certificates
//
// No clock changes: firedrill re-signs the etcd and client certificates to have expired one minute ago. The fault also kills
// etcd, because TLS checks a certificate only when a connection opens.
//
// # A full disk
//
// A disk can be full in two ways. After the fault `disk-full`, only `host heal` frees space. The disaster `disk-full` and the
// fault `disk-old-logs` give the disk a capacity, and fill it with logs that a recovery can delete. Each file counts with its
// whole size, holes included. The logs are sparse, so they take no space on this machine unless a recovery copies them.
//
// # Damaged data
//
// `flip-database` writes a key and then damages it. If the recovery keeps the damaged copy, it fails `dataset-intact`. So does a
// missing key, unless the recovery also lost clients' writes, as a restore does.
//
// `flip-snapshot` needs a file `member/snap/*.snap`, which etcd writes after --snapshot-count entries. An aged cluster has one
// from the start. etcd 3.7 does not read this file at startup, so it never notices the damage.
package fault
