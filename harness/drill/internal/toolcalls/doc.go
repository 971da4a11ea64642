// Package toolcalls finds the calls of etcdctl and etcdutl that depend on etcd's version. It reads their actual arguments from
// a log in each system container.
package toolcalls
