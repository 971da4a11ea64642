// Package tether runs a user's program so that neither it nor its background jobs outlive firedrill, even after SIGKILL.
//
// The program runs in a session of its own. A shell waits on a pipe from firedrill, and kills the program's process group
// when the pipe is closed. A process that leaves the group is not ended.
//
// If firedrill has a terminal, the program stays in firedrill's process group, so that sudo and ssh can ask for a password.
// Then only the program itself is killed.
//
// The guard process of harness/internal/wire/operator is stricter, but it requires Linux and a call to operator.Main. A binary that only runs
// rehearsals may have neither.
package tether
