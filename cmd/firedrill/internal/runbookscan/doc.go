// Package runbookscan reads a runbook before it runs, and finds the commands that would act on
// this machine or on real servers instead of a drill's hosts.
//
// A shell script is parsed and followed through every branch, with the values of its variables,
// its functions, and the scripts that it sources or starts. Other text is searched for words.
// Nothing is executed. The package catches the mistake of trying a production script; it does
// not stop a script that hides its commands.
//
// It imports no other package of firedrill, because it knows nothing of drills.
package runbookscan
