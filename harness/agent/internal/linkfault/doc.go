// Package linkfault decides which network faults apply between two addresses, and applies them to the packets of a real host.
package linkfault
