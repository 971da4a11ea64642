// Package batch plans and runs the drills of one command, and merges the reports of its shards.
//
// It knows no flags, and is given the function that runs one drill.
package batch
