// Package wrapper runs a runbook's command as a child process, reports it to the drill's control socket (package bastion), and
// exits with the child's status.
//
// Every ssh command of a runbook waits for `firedrill record ssh`, and initializing the etcd and Kubernetes packages would make
// it 50% slower. So that subcommand runs in this package's init function, before those packages. Go initializes packages in
// import path order, each as soon as its imports are done: see "Program initialization" in the specification. To be initialized
// early, this package avoids net, os/exec, path/filepath and regexp.
package wrapper
