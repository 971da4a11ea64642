// Package calls lists the programs that a runbook or a backup job calls in a drill with --cluster, and the scripts and images
// that it uses. It runs nothing.
//
// It reads every branch of a script, Markdown runbook or playbook, and omits commands that are known only at run time.
package calls
