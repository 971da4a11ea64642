// Package backups takes and keeps the backups of a drill's site, and gives them to the
// recovery.
package backups
