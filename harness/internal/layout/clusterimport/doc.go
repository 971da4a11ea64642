// Package clusterimport creates a cluster directory from running nodes, using the user's own ssh client. It also compares
// such a directory with its nodes, and updates it.
//
// The nodes are production machines. Only the commands listed in commands.go run on them, and all of these are read-only.
package clusterimport
