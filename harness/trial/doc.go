// Package trial holds the experiments on a recovered cluster: kill a member, restart the hosts, power lost hosts on again.
// Trials run after the evidence was collected, and have records of their own. What etcd does in them is never an error.
// This package is for firedrill's own use.
package trial
