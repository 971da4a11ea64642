// Package starter generates the starter runbook for a cluster and a disaster. It connects the templates in package recovery to
// the generator under harness, because those packages cannot import each other.
package starter
