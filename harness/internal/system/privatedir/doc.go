// Package privatedir gives a drill a directory for the files that contain a user's own data.
//
// The directory lies below owner.DefaultBase, and never with the evidence, because people upload and commit evidence. It has an
// owner's lock of its own, because it is needed before the first host and after the last, on every runtime. If the drill is
// killed, process.RemoveKilled and process.Sweep remove the directory.
package privatedir
