// Package recoverer brings a broken cluster back, in one of three ways: by the documented
// procedure (here), by the user's own runbook (package manual), or by a team on a game day
// (package team). The rest of a drill is the same for all, so a fourth way is one new package.
//
// # Interruptions
//
// A step is an entry of the transcript that can change something, excluding entries for whole Markdown blocks. It counts once if
// it runs on several hosts, or is repeated immediately.
//
// If the runbook completes before the chosen step, or the step ends before the chosen time, the drill is inconclusive.
// `every-step` then tries earlier times, until the interruption happens.
//
// After a power failure the hosts come back, and their members get 5 s to serve again. Without a power failure, a command started
// through ssh keeps running after the runbook is killed, as on a real server.
package recoverer
