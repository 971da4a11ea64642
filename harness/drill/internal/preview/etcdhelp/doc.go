// Package etcdhelp asks etcd, etcdctl and etcdutl which commands and flags they have.
//
// Each question has --help or --version, and none of the user's values. So no program connects, listens or writes.
package etcdhelp
