// Package linetime divides an outage among the lines of a runbook.
package linetime
