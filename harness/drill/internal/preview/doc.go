// Package preview implements --dry-run for drills in system containers. It shows how firedrill interprets the cluster and the
// runbook, and warns of likely problems. It never affects a verdict.
package preview
