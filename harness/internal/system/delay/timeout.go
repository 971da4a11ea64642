package delay

import (
	"cmp"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// A long command is judged by its last seconds, because the timeout passed there. These cover the default of etcdctl, and
// those of Ansible.
const (
	shortTimeout = 5 * time.Second
	longTimeout  = 15 * time.Second
)

// exitOfTimeout is the status with which timeout(1) exits when the time is up.
const exitOfTimeout = 124

// timeoutMessage matches the messages of etcdctl, ssh, curl, systemd and Ansible, but no flag such as --dial-timeout.
var timeoutMessage = lazyregexp.New(`(?i)deadline ?exceeded|unhealthy cluster|timed out|i/o timeout|\btimeout (was|when|waiting|exceeded)|expected time frame`)

// IsTimeout reports whether a command ended with the status or the message of a timeout.
func IsTimeout(exitCode int, output string) bool {
	return exitCode == exitOfTimeout || timeoutMessage.MatchString(output)
}

// StarvedAtTheEnd describes the starvation in the last seconds of a command, or returns "".
func StarvedAtTheEnd(machine harness.MachineRecord, began, ended time.Duration) string {
	return cmp.Or(StarvedDuring(machine, max(began, ended-longTimeout), ended), StarvedDuring(machine, max(began, ended-shortTimeout), ended))
}

// StarvedDuring describes the starvation between two moments, or returns "" if it took less than half of that time.
func StarvedDuring(machine harness.MachineRecord, from, to time.Duration) string {
	d := Between(machine, from, to)
	if d.Lost < max(MinForTimeout, d.Span/2) {
		return ""
	}
	return fmt.Sprintf("this machine was overloaded for %.1f s of the %.1f s before the failure", d.Lost.Seconds(), d.Span.Seconds())
}
