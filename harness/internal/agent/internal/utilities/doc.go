// Package utilities reports the use of the programs and time zones that a machine has only because a default server does. It
// watches their files, so it sees a use by any path and by any program, such as tar's call of bzip2.
package utilities
