// Package effects records which of etcd's files and members each step of a runbook or a team has changed, so that a
// diagnosis can name the harmful line. No verdict depends on it. If a host or a member does not answer, effects are
// missing, and the step goes on.
package effects
