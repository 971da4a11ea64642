// Package generate decides what a plan for a cluster contains: its starter runbooks, its drills and its backup job. `firedrill init`
// writes that plan, and `firedrill runbook update` brings an existing one up to date. Package planfile has the files' text.
package generate
