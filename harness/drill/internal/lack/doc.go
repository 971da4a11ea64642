// Package lack recognises error messages about missing dependencies, and decides which of them prevented a runbook or a backup
// job from doing its work. It sees only evidence, so a stored drill is judged the same way as a new one.
//
// A sighting is the observation that a program, a file, an address or another dependency was missing. It is confirmed as a
// lack if the user's machines may have that dependency. Otherwise it is a mistake of the runbook. A lack is fatal if the
// recovery may have needed the dependency.
package lack
