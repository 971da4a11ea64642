// Package balancer is the load balancer in front of the API servers of real nodes.
package balancer
