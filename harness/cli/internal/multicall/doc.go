// Package multicall selects among the programs in one binary. A drill copies the running binary to its hosts, whether it is
// firedrill or a user's test.
package multicall
