// Package starter returns the starter runbook for a cluster and a disaster. It joins the templates of package recovery and the
// generator below harness, which may not import each other.
package starter
