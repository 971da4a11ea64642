// Package kubeobserve watches a Kubernetes cluster through its API, wherever its control plane runs. It also simulates two
// worker nodes for the drill's workloads.
package kubeobserve
