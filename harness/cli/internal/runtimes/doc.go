// Package runtimes chooses where the hosts of a drill run, and which etcd they have. It is the only part of the command
// that creates a runtime.
package runtimes
