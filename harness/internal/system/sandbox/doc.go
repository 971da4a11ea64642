// Package sandbox runs a static program that can reach nothing but one etcd. The program has a network with only a
// loopback interface, and a root directory in memory, which hides this machine's Unix sockets.
//
// PID 1 of a sandbox is another instance of the current binary, whose main function must therefore call process.Main first.
package sandbox
