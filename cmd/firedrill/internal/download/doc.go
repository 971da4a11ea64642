// Package download fetches the official programs of a Kubernetes release, verifies their checksums, and keeps them in the
// user's cache.
package download
