// Package keyring logs a drill's own clients in to a cluster with authentication.
//
// The etcd client's built-in login is unsuitable: each new client would need a quorum and a slow password check, and a token
// from before a restore makes every request hang (isValidSimpleToken in server/auth/simple_token.go). So all clients share one
// token per member, which is discarded when that member's etcd exits. As with .netrc, credentials are looked up by endpoint.
package keyring
