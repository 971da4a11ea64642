// Package trial implements the post-recovery tests: losing a member, restarting the hosts, and powering lost hosts on again.
// The tests run after the rest of the evidence was collected, and produce their own records. A failure of etcd is recorded, and
// is never returned as an error.
// This package is for firedrill's own use.
package trial
