// Package shell runs scripts and commands on a host. It is a POSIX sh with built-in commands such as cp and tar, so that a
// script behaves the same on every host, whatever the image contains. The set of commands is frozen.
//
// A command either behaves as its original from GNU, or fails and reports the call as unsupported.
//
// The package interacts with etcd only through the callbacks in Shell.
package shell
