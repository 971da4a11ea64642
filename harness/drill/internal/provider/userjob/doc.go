// Package userjob runs the user's own backup job in system containers, and tracks its files through a drill.
//
// A run passes or fails by the files that it writes. Its exit status and output only explain a failure.
package userjob
