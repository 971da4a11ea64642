// Package batch plans and runs the drills of one command, and merges the reports of its shards.
//
// It does not parse flags. The caller supplies the function that runs one drill.
package batch
