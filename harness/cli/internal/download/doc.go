// Package download fetches the official programs of a release of Kubernetes or of etcd, verifies their checksums, and keeps
// them in the user's cache.
package download
