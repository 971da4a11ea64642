// Package starter generates starter runbooks by filling in templates with a cluster's configuration.
//
// The scripts run on production servers, so the package rejects a cluster whose files do not determine an essential setting,
// and warns of risks that a script cannot check. The templates are in package recovery, which the harness must not import. The
// tests are therefore in cmd/firedrill/internal/starter, which can import both.
package starter
