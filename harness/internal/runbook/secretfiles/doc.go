// Package secretfiles searches the user's files for secrets. A drill masks what it finds, and the command decides by the same
// search which checksums need a private salt.
package secretfiles
