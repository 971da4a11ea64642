// Package reports turns the evidence of a drill into a Report, whose JSON form is report.json. Measurements come only from the
// operation log. If people recovered the cluster, GameDay records their actions, and Compare compares them with the documented
// procedure.
//
// The package is separate from the code that runs drills, so that a report can be regenerated from stored evidence years later.
// It runs nothing and reads no clock. Package reports/render formats reports.
//
// # The facts of a violated drill
//
// A cause is never shown if a passed check contradicts it. If the runbook stops at its own test for one of the user's keys, or
// for a minimum size of the backup, the drill fails and suggests --preload-from.
//
//   - Read-only commands, and commands that succeeded on a retry, do not count as `failed`.
//   - Ignored failures (`|| true`, `ignore_errors`, `may-fail`) appear only if there are no others.
//   - A running member is `down` only if it keeps exiting.
//   - "Since the disaster" means that the recovery never started the member.
//   - New files over eight lines have no diff.
//   - Published procedures record no effects, so they have no `changed` line.
//
// GitHub annotations and JUnit cases point at the first known line of `where`, `stopped at`, `failed` and `changed`.
//
// # The times of a game day
//
// The team's times count from the fault:
//
//   - noticed: The first --notice. If none came before the first change: the first new command of that change's author.
//   - first command: The first new command of anybody. A command is new if its author did not run it before the fault.
//   - first change: The first command seen to affect etcd's process, files, members or hosts. Otherwise the first successful
//     command that is known to change something, such as `rm`.
//   - service restored: Writes are first acknowledged again. The comparison uses this time.
//   - last outage ended: Shown only if writes stopped again for three seconds or more.
package reports
