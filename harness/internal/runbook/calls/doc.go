// Package calls lists the programs that a runbook or a backup job calls in a drill with --cluster, and their source lines. It
// runs nothing.
//
// It reads every branch of a script, Markdown runbook or playbook, and omits commands that are known only at run time.
package calls
