// Package extract reads keys or a Kubernetes namespace from a backup, compares them with a second snapshot, and writes the input
// with which an operator creates the missing ones. Their values come from the second snapshot's history, as far as it has them.
//
// It reads the database's pages itself, starts no etcd, and connects to no cluster. A backup that must be unpacked becomes a
// temporary file without a name. The output directory appears only when it is complete.
package extract
