// Package handover passes a session to the agent of a real host, so that no process has to relay its bytes.
//
// Each connection to the agent begins with one byte. If a descriptor comes with that byte, the descriptor is the session:
// see SCM_RIGHTS in unix(7). Otherwise the connection itself is the session.
package handover
