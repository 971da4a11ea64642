// Package backupfiles lists, reads and spoils backups where a runbook finds them: in a directory of a real host, or in a bucket.
// A path that begins with s3:// is reached by rclone on the workstation.
package backupfiles
