// Package starter fills the templates of the starter runbooks with the facts of a cluster.
//
// The scripts run on production servers. So the package refuses a cluster whose files leave an essential fact open, and warns of
// the risks that a script cannot check. The templates are in package recovery, which the harness may not import. The tests are
// in cmd/firedrill/internal/starter, where the two meet.
package starter
