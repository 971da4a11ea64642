// Package encryption finds out whether values that a Kubernetes API server encrypted can be read again.
//
// The keys are in the API server's EncryptionConfiguration and not in etcd, so they are not in a snapshot. A restored
// cluster whose keys are lost has no Secrets. Formats and rules are those of k8s.io/apiserver 0.37, to which the paths
// in comments refer. No error or problem quotes a value or a secret.
package encryption
