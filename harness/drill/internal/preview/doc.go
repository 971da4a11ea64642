// Package preview lists how a drill on real hosts understands its cluster and its runbook, and warns of the problems that
// it will probably meet. It serves --dry-run, and never decides a verdict.
package preview
