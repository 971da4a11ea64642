// Package database reads the revision and the other figures of an etcd database that lies on a host.
package database
