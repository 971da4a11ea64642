// Package balancer implements the load balancer in front of the API servers on a drill's Kubernetes nodes.
package balancer
