// Package timerslack lets the kernel serve timers that are nearly due with one wake-up.
//
// A drill has about ten Go processes that each wake hundreds of times per second, and after each wake-up Go's monitor thread
// polls every 20 µs (sysmon in runtime/proc.go). On a virtual machine, those timers cost about as much as the work itself, and
// that slows the runbook whose time is measured. See PR_SET_TIMERSLACK(2const).
package timerslack
