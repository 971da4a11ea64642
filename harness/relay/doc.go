// Package relay carries the three streams of one command, and how it ended, over one
// byte connection. Output arrives as it is printed, and nothing is dropped.
// This package is for firedrill's own use.
//
// Serve is the side that has the command, and Call the side that wants it. The
// connection is a stream of an agent's session, or a Unix socket. Who may call, and
// for what, was settled on the same connection before.
//
//	caller                        server
//	  input, its end        ──▶
//	                        ◀──   output, errors, and at last the end
//	  taken                 ◀─▶   taken
//	  hang up               ──▶
//
// Neither side sends more frames than the other has room for, and each frame that is
// taken out makes room for another. So a gigabyte passes in constant memory, and a slow
// reader slows the command down. Because both sides always read the connection, a
// caller can hang up although nobody reads the input or the output.
//
// The package is apart from the agent because the bastion, the way from an operator's machine to a drill, uses it too. It
// knows no host and no drill.
package relay
