// Package object finds the resource and the certificates of a value that a Kubernetes API server stored in etcd.
package object
