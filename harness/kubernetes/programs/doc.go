// Package programs finds the programs of a Kubernetes control plane or node, or builds them.
// This package is for firedrill's own use.
package programs
