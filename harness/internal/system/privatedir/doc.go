// Package privatedir gives a drill a directory for the files that contain its cluster's data, or a user's credentials.
//
// The directory is under owner.DefaultBase, and never with the evidence, because people upload and commit evidence. It has its
// own lock (see package owner), because on every runtime it must exist before the first host is created and after the last is
// removed. If the drill is killed, a watchdog process removes the directory, or else process.RemoveKilled and process.Sweep do.
package privatedir
