// Package wrapper runs a command of a runbook as a child, reports it to the bastion, and ends as the child did.
//
// Every ssh command of a runbook waits for `firedrill record ssh`, and initializing etcd's and Kubernetes' packages would add half
// to its time. So that command runs in this package's init. Go initializes packages in the order of their paths, each as soon
// as its imports are done: see "Program initialization" in the specification. To come early, this package does without net,
// os/exec, path/filepath and regexp.
package wrapper
