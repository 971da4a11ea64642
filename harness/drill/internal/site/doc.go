// Package site models the infrastructure that an on-call engineer works with: hosts, certificates and backups. Recovery
// procedures and faults act on the cluster through a Site. A Provider implements the parts that depend on the kind of host.
//
// # The engine's disk
//
// All machines share Docker's disk. When a runbook is about to start, that disk must have room for twice the database and 128 MiB
// for each member. Otherwise the drill exits with 3. If a runbook fails, the disk is measured again. Without room for one member,
// the drill is inconclusive, even if the runbook itself filled the disk. Destroyed data or backups still count.
package site
