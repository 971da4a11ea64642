package delay

import (
	"cmp"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// For a long command, only overload during its last seconds counts, because that is when its timeout expired. These two windows
// cover the default timeouts of etcdctl and Ansible.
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

// StarvedAtTheEnd describes the machine's overload during the last seconds of a command, or returns "".
func StarvedAtTheEnd(machine harness.MachineRecord, began, ended time.Duration) string {
	return cmp.Or(StarvedDuring(machine, max(began, ended-longTimeout), ended), StarvedDuring(machine, max(began, ended-shortTimeout), ended))
}

// StarvedDuring describes the machine's overload between two moments. It returns "" if the overload lasted less than half of
// that time, or less than MinForTimeout.
func StarvedDuring(machine harness.MachineRecord, from, to time.Duration) string {
	d := Between(machine, from, to)
	if d.Lost < max(MinForTimeout, d.Span/2) {
		return ""
	}
	return fmt.Sprintf("this machine was overloaded for %.1f s of the %.1f s before the failure", d.Lost.Seconds(), d.Span.Seconds())
}
