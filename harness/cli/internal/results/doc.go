// Package results reads the stored results of drills, rehearsals and sweeps, and keeps that of `cluster diff`.
//
// Every command takes the same locations: a file, - for standard input, a directory, or s3://BUCKET/PATH.
package results
