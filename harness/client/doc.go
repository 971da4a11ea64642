// Package client is the only place that dials etcd, because a client's settings decide how
// long an outage is for it. Clients of New see etcd's outage, and those of NewStock see that
// of an application with clientv3's own settings.
// This package is for firedrill's own use.
package client
