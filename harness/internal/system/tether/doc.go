// Package tether runs a user's program so that neither it nor its background jobs outlive firedrill, even after SIGKILL.
//
// The program runs in a session of its own. A shell waits on a pipe from firedrill, and kills the program's process group
// when the pipe is closed. A process that leaves the group is not ended.
//
// If firedrill has a terminal, the program stays in firedrill's process group, so that sudo and ssh can ask for a password.
// Then only the program itself is killed.
//
// The guard of harness/operator is stricter. But it needs Linux and a call of operator.Main, and a program that only rehearses
// need have neither.
package tether
