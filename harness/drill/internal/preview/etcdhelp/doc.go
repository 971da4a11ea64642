// Package etcdhelp asks etcd which version and flags it has.
//
// It also lets etcd check a configuration. Each question has --help, --version, or a setting that etcd refuses. So etcd never
// connects, listens or writes.
package etcdhelp
