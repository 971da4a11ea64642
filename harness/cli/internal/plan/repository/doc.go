// Package repository finds the user's Git repository, and the files that a clone of it would lack.
package repository
