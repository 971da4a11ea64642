// Package parallel calls a function concurrently for several hosts or backups, because sequential calls would lengthen the
// measured outage.
package parallel
