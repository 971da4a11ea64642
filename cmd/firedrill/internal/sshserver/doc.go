// Package sshserver lets the invited players of a game day log in with plain ssh.
//
// It accepts only their public keys, and offers two things: a shell, and a tunnel to the wall. The caller provides both as
// functions. The server starts no process and dials no address, so there is nothing for forwarding to reach. It knows
// nothing of drills.
package sshserver
