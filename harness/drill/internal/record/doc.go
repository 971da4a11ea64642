// Package record writes what happens during a drill to its run directory: the evidence for the checks, the timeline, the
// transcript and etcd's logs. It also provides the clock for all timestamps. Other packages pass their observations to the
// Recorder, which masks passwords, and withholds the words that may be a secret or the data of a user's snapshot.
//
// A runbook could modify these files, so each one is verified against what was written before the checks run.
//
// # The transcript
//
// `transcript.txt` records these steps:
//
//   - on the workstation: each command of ssh, scp or rsync, and each call of `etcdctl` and `etcdutl`, with the runbook's line
//   - a playbook: each task on each host
//   - Markdown: each block, and the steps in it
//   - on a host: each command of a bash or sh script. Any other program is one step.
//   - without --cluster: each call of `firedrill`, `etcdctl` and `etcdutl`
//
// Long output is cut off. After 64 MiB in total, only the command and its result are recorded.
//
// # The steps of a recovery
//
// These keys of `evidence.json` describe the recovery. Passwords are masked in all of them.
//
//   - `steps`: each step with its command, output, `kind` and `outcome`. `expanded` has the command with the values of its
//     variables.
//   - `calls`: the programs in each step, without wrappers such as `sudo`: subcommand, arguments, user, line, and an `action`
//     such as `stop`
//   - `failure_calls`: the same for the command at which the recovery ended
//   - `rejections`: the last administrative request that each member rejected, from its log
//   - `failed_lines`: up to 100 commands of a script on the workstation whose last run failed. Only its calls of etcd's tools are
//     steps.
//   - `effects`: the changes to etcd's files and members, with the lines that a file gained and lost
//   - `down`: the members that are down at the end, with their last messages
//   - `runbook_file.sources`: the runbook and up to 19 other files in which something ran, each up to 64 KiB
//
// A step's `kind` is `documented` (a built-in procedure's step), `runbook`, `block` (Markdown), `command`, `task` (Ansible) or
// `operation` (such as `firedrill host exec`). Its `outcome` is `succeeded`, `failed` or `unfinished`. A task can also be
// `unchanged`, `ignored` or `skipped`.
//
// Calls are parsed from a step's text, so a call in a branch may not have run. After 5000 calls, they are recorded only for steps
// that may change something.
//
// In bash, a command behind `!`, in a condition or in a pipeline has its own status. If it fails but its line ends with 0, it is
// marked `tolerated`, and is not listed as a failed change. A command whose reader stops early, as in `yes | head`, gets 0 unless
// it fails its line. The commands of a pipeline that ends a subshell, as in `$(a | b)`, share the subshell's status. Under `sh`,
// each command gets its line's status. The last command in an `sh` exit trap always gets 0.
//
// firedrill never reruns a command to compute `expanded`. These stay unexpanded:
//
//   - a word with `$(…)`, and a variable of a script that ssh passes to a host
//   - an array of 32 or more elements, and values beyond 2000 characters in one command
//   - in a script for `sh`: `"$@"`, and all variables of a command if one value has a line break or is not ASCII
package record
