// Package userjob runs the user's own backup job on real hosts, and follows its files through a drill.
//
// A run is judged by the files that it leaves. Its exit status and its output only explain a failure.
package userjob
