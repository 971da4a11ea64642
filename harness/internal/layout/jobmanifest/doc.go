// Package jobmanifest reads the manifests of a CronJob and of the objects that it needs, and keeps their line numbers. It
// leaves validation to the API server.
package jobmanifest
