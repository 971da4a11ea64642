// Package toolcalls finds the calls of etcdctl and etcdutl that depend on etcd's version. It reads the arguments that the
// tools really got, from a log on each real machine.
package toolcalls
