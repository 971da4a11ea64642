// Package inspect finds etcd's files on this host, and describes their content and the access to them. It runs after every
// step of a runbook, so it starts no process and reads no data of etcd.
package inspect
