// Package lack reads the messages by which programs say that something is missing, and decides which lacks kept a runbook or
// a backup job from its work. It sees only evidence, so a stored drill is judged as a new one is.
package lack
