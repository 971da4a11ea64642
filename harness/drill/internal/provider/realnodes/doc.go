// Package realnodes is the provider of real hosts on which kubeadm sets up a control plane.
package realnodes
