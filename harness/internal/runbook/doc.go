// Package runbook reads a user's runbook for a drill with --cluster: its kind, its project, and the machines that it runs on.
// Its subpackages parse Markdown runbooks and shell commands.
//
// It runs nothing, and does not import the drill packages. Package workstation runs a runbook.
//
// # The project's root
//
// The root is the first of these:
//
//  1. the directory that --project-root names
//  2. the runbook's own directory, if a script, Markdown runbook or --arg references a file there. This also applies to scripts
//     and Markdown runbooks that do not mention Ansible, `..` or a file in the root.
//  3. the nearest directory with `ansible.cfg`, from the runbook's up to the top of its repository
//  4. the nearest one with `roles`, `group_vars` or an inventory. Outside a repository it is at most one level up.
//  5. the top of the repository, for a runbook in its `bin`, `scripts` or `playbooks`
//  6. the runbook's own directory, which is also taken if one of 3 to 5 is too large
//
// A project with an `ansible.cfg` may name its files by absolute paths, so the workstation has links to the copy at the project's
// own path. If `roles_path` begins with an absolute path to the project's roles, such as /etc/site/roles, they are at /etc/site
// instead.
//
// An identical copy of a node's file runs at that file's path, provided that its neighbours match too: those it references, and
// any that the machine also has.
package runbook
