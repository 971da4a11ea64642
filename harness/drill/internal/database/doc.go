// Package database reads the revision, hash, key count and size of an etcd database file on a host.
package database
