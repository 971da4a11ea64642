// Package client creates all of firedrill's etcd clients, because a client's settings determine how long an outage lasts for
// that client. Clients from New reconnect quickly, and so measure etcd's own outage. Clients from NewStock measure the outage
// that an application with clientv3's defaults would see.
package client
