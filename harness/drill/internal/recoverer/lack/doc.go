// Package lack tells the limits of a drill's machines from the mistakes of a runbook. It reads the messages by which
// programs say that something is missing, and decides whether the user's machines may have it. It sees no machine.
package lack
