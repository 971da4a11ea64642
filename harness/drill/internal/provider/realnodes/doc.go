// Package realnodes sets up a Kubernetes control plane in system containers with kubeadm, and waits until it works.
package realnodes
