// Package disks finds etcd's data on hosts: in the data directories, and wherever a recovery may have put a copy.
package disks
