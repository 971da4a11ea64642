// Package apiserver runs a kube-apiserver in a sandbox on a restored etcd, and counts the objects that it can read. The
// API server's answers and its log quote names and values, so this package repeats neither.
package apiserver
