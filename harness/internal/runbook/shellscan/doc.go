// Package shellscan analyzes shell commands without running them. Other packages rely on it for this, so that there is only one
// table of programs and one table of wrappers such as sudo and ssh.
//
// Calls lists the commands in a text without expanding variables, each with its action, user and host.
//
// A Shell simulates a whole script, and reports each command to an Observer. It visits every branch, and follows variables,
// functions, and scripts that are sourced or started. A value that is known only at run time is represented by Unknown.
package shellscan
