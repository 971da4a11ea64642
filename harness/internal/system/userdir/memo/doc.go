// Package memo keeps what a command has read and analyzed while it plans its drills.
//
// A cache is in memory, and never notices that a file has changed. So it belongs to one command or to one drill.
package memo
