// Package sshserver lets the invited players of a game day log in with plain ssh.
//
// It accepts only their public keys, and offers only a shell and a tunnel to the dashboard (Game.Wall). The caller implements
// both. The server starts no processes and opens no outgoing connections, so port forwarding cannot reach anything else. The
// package is independent of drills.
package sshserver
