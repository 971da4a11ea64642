// Package userdir chooses the files of a user's directory that may be copied into a drill, and packs them.
//
// It leaves out private keys, and everything outside the directory.
package userdir
