// Package inspect finds etcd's files on this host, and describes their content and who can access them. It must be fast,
// because it runs after every step of a runbook. It therefore starts no process and does not read etcd's database.
package inspect
