// Package realnodes has kubeadm set up a control plane on real hosts, and waits for Kubernetes there.
package realnodes
