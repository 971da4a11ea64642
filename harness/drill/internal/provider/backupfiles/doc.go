// Package backupfiles lists, reads and damages backups where a runbook finds them: in a directory of a host, or in a bucket. A
// path that begins with s3:// is accessed with rclone on the workstation.
package backupfiles
