// Package program runs the user's programs: rclone, and the command that decrypts.
package program
