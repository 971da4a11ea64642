// Package handover passes the harness's connection (a session) to the agent in a system container as a file descriptor, so that
// no process has to relay the data.
//
// Each connection to the agent begins with one byte. If a descriptor comes with that byte, the descriptor is the session:
// see SCM_RIGHTS in unix(7). Otherwise the connection itself is the session.
package handover
