// Package shell runs scripts and commands on a host. It is a POSIX sh with its own commands, such as cp and tar, so that a
// script does the same on every host, whatever the image contains. It gets no more commands.
//
// It knows etcd only through the functions in Shell.
package shell
