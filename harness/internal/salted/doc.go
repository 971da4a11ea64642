// Package salted keeps a checksum from confirming a guess of a password.
package salted
