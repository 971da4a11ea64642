// Package files provides atomic file replacement, checksummed append-only files, and safe tar archiving.
//
// Replace replaces a file atomically. A Record keeps a checksum while it is written, so that the file can be verified before it
// is trusted. Pack archives a directory as a tar stream. Unpack never writes outside the target directory, whether through an
// entry's name, a symlink in the archive, or an existing symlink.
//
// The package is separate because the host agent, the command line and the operation log all use it.
package files
