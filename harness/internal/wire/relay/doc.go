// Package relay carries a command's standard streams and exit status over a single connection. Output arrives as it is printed,
// and nothing is dropped.
//
// Serve runs the command, and Call is the client. The connection is a stream of an agent's session, or a Unix socket.
// Authorization and the choice of command happen earlier on the same connection.
//
//	caller                        server
//	  input, its end        ──▶
//	                        ◀──   output, errors, and at last the end
//	  taken                 ◀─▶   taken
//	  hang up               ──▶
//
// A window provides flow control: neither side sends more frames than the other can buffer, and each consumed frame is
// acknowledged ("taken"). Memory use is therefore constant, and a slow reader slows the command down. Both sides always read
// the connection, so a caller can hang up even if the input or the output is not being consumed.
//
// The package is separate from the agent because package bastion uses it too. It does not depend on hosts or drills.
package relay
