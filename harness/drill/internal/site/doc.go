// Package site models the infrastructure that an on-call engineer works with: hosts, certificates and backups. Recovery
// procedures and faults act on the cluster through a Site. A Provider implements the parts that depend on the kind of host.
package site
