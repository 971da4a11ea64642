// Package linkfault determines which network faults apply between two addresses, and applies them to a system container's
// packets.
package linkfault
