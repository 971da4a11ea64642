// Package page interprets a Markdown runbook as an operator would follow it: which lines run, on which hosts, as which user,
// and which of them may fail. The manual's runbooks.md has the main rules. In identifiers, "page" means the Markdown runbook,
// and "mark" means an annotation of the form <!-- firedrill: ... -->.
//
// It runs nothing.
//
// # The classes of commands
//
//   - A query counts as read-only in a pipe, and before the first change. `mkdir`, `cp` and similar commands do not count as that
//     change.
//   - A health check counts as read-only before the first change, unless that change is in its block.
//   - Wrappers such as `sudo`, `timeout`, `nice`, `ssh HOST` and `kubectl exec` do not affect the classification.
//   - A loop or an `if` is one line. The lowest row of the manual's table that matches one of its commands applies.
//
// # Changes that do not run
//
// A line that starts with a known change is listed if it does not run, whatever surrounds it: a template's tags, HTML, a block of
// another language, or prose. Only an annotation or --section says that it is no step.
//
// # Waiting for etcd
//
// `systemctl start etcd` can wait for a quorum. If a runbook starts etcd on one host after another, firedrill therefore moves on
// to the next stopped host after 10 s, unless a test follows the start. Each start must succeed.
//
// `member add`, `remove` and `promote` wait 6 s after another block or shell has started etcd's unit, because etcd refuses them
// just after a member has connected.
//
// # Hosts and pauses in the text
//
//   - Words in a comment apply to the rest of its block.
//   - Words in a paragraph apply to the next blocks of its list item, or up to the next heading.
//   - Words in a heading apply to its section and the subsections.
//
// The nearest phrase takes precedence. If it names no host ("on the broken node"), or contains "except" or "not on", --on or the
// last login applies, unless an earlier paragraph linked that phrase to a host. Lines with `on=`, a host prompt or `ssh` are
// unaffected.
//
// "Wait 30 seconds" is a pause before the next change or test, unless a command such as `sleep` waits first. It lasts 20 s if the
// text has no time, and at most a minute.
package page
