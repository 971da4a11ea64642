// Package drift says what a difference between a cluster directory and its nodes means for a plan: which victims are gone, and
// which runbooks need an update. Package clusterimport finds the differences.
package drift
