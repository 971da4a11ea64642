// Package backups takes and stores backups during a drill, and provides them to the recovery.
package backups
