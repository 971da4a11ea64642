// Package bootstrap creates the cluster of a drill: with keys that are there before its clients, member by member
// where it grows, and with authentication.
package bootstrap
