// Package doctor reports which kinds of drill can run on this machine. It has no rules of its own: it calls the checks that
// drills make before they start, and shows their errors and hints.
package doctor
