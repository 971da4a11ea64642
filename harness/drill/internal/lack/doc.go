// Package lack recognises error messages about missing dependencies, and decides which of them prevented a runbook or a backup
// job from doing its work. It sees only evidence, so a stored drill is judged the same way as a new one.
//
// A sighting (harness.Sighting) is the observation that a program, a file, an address or another dependency was missing. If the
// user's real machines may have that dependency, the sighting is confirmed as a harness.Lack: a shortcoming of the drill's
// environment. Otherwise it is a mistake in the runbook. A Lack is fatal if the recovery may have needed the dependency.
package lack
