// Package starter writes and updates the starter runbooks. Their scripts and their library are the same for all users. Only the
// facts are generated, from a cluster's configuration.
//
// The scripts run on production servers, so the package rejects a cluster whose files do not determine an essential setting,
// and warns of risks that a script cannot check. The bash is in package recovery, which the harness must not import. So the
// caller passes the templates.
package starter
