// Package inputs computes the checksums of what a command of a plan has used, and salts them. A command stores them with each
// result, and status compares them with today's. Both use this package, so that they cannot disagree.
package inputs
