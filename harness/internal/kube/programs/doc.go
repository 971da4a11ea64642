// Package programs finds the programs of a Kubernetes control plane or node, or builds them.
package programs
