// Package socketowner finds out which local user holds a TCP socket, and restricts a listener to the user of this process.
//
// Every local user can connect to a loopback port, and TCP has no equivalent of SO_PEERCRED. But the client's socket is in
// the same kernel, so sock_diag(7) can report its owner.
package socketowner
