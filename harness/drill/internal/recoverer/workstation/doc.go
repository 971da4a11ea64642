// Package workstation runs the user's unchanged runbook in system containers, and records what it does. Package manual
// interprets the recorded steps.
//
// Steps come from three sources: sshd's ForceCommand (package bastion), the Ansible callback plugin, and bash's DEBUG trap.
//
// The package also detects dependencies of the runbook that the drill's machines do not have. Hooks on the machines and error
// messages yield candidates, called sightings. Package lack confirms them, and the runbook's last commands show which of them
// caused a failure.
//
// # Keys in the copy of the project
//
// The drill's own ssh key replaces OpenSSH keys, and any key file without a certificate in its directory. PEM files for TLS are
// replaced too, except those of Kubernetes' own CAs:
//
//   - a CA's certificate, and its key: those of the drill's CA
//   - another certificate whose key is in the project, and that key: a new pair from the drill's CA, for the same common name and
//     hosts. If the user's has expired, so has the replacement.
//   - a key without its certificate: the key with that file name on the hosts. A directory such as `db-2/` chooses the host.
//
// # Login profiles
//
//   - a script or a playbook gets the exported variables and the umask
//   - a Markdown runbook, also after `ssh HOST`, `sudo -i` or `su -`, also gets the other variables, the functions, and the
//     aliases except for `cp`, `mv` and `rm`
//   - `ssh HOST COMMAND`, `sudo COMMAND`, cron or a unit gets only what it would get on the user's nodes; none of them reads
//     /etc/profile.d
//
// A profile's directory changes and shell options are not kept. A profile that ends its shell or takes more than 20 s is ignored,
// and the runbook's output says so.
//
// # Scripts that a runbook calls
//
// If a runbook calls a bash or sh script of its project or of a node, the result names the line in that script. That includes
// calls through `ssh` and `sudo`, whose output stays with the calling step. The script must run in the foreground, and meet two
// conditions:
//
//   - Package calls can find the call, so it is not made by Python or by a systemd unit.
//   - The script restores a snapshot, or changes services, members or files. A wrapper of `etcdctl` counts as one command.
//
// A script piped to `ssh HOST bash -s`, or behind `sudo` on the workstation, also counts as one command. To trace an sh script,
// the drill adds a prefix to the second line of the host's copy. That changes its checksum, so the script stays unchanged and
// counts as one command if the runbook or another called script mentions `cmp`, `diff`, `gpg` or a program such as `sha256sum`.
// Comments do not count. A script without `#!` behind `ssh` also counts as one command.
package workstation
