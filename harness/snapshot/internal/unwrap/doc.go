// Package unwrap finds the snapshot in a compressed, archived or encrypted file, as a stream in constant memory.
package unwrap
