// Package runbookscan reads a runbook before it runs, and finds the commands that would act on
// this machine or on real servers instead of a drill's hosts.
//
// Shell scripts are analyzed with package shellscan, and other files are searched for keywords. Nothing is executed. The
// package guards against accidentally running a production script; it does not stop a script that hides its commands.
package runbookscan
