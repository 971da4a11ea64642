// Package site holds the resources of an on-call engineer: hosts, certificates and backups. Procedures and faults act on
// the cluster through it. Its Provider does everything that depends on the kind of host.
package site
