// Package harness defines the types from which scenarios, procedures, faults and checks are built.
//
// A drill starts a cluster, sends traffic to it, breaks it, recovers it, and checks the result. The main types are:
//
//   - [Host] is a machine with its own disk and at most one etcd.
//   - [Runtime] creates hosts. A [Rack] is the hosts of one cluster, with their network.
//   - [Selector] chooses the hosts of a fault or a step, at the time when it runs.
//   - [Fault] damages a cluster and leaves it damaged.
//   - [Procedure] is the recovery under test. Each [Step] is a command that an operator could type.
//   - [Site] has the resources of an on-call engineer: hosts, backups and a shell.
//   - [Trial] is a test of the recovered cluster, such as a restart of every host.
//   - [Evidence] has all observations of a drill, including the log of every response to a client.
//   - [Check] is a pure function from evidence to a result.
//   - [Verdict] is Held, Violated or Inconclusive.
//
// This package depends on no implementation. A procedure receives only a Site, so it cannot see the operation log. A check
// receives only Evidence, so it can be repeated years later.
//
// # Packages for your own programs
//
// Go tests start with this package:
//
//	cmd/firedrill/drilltest  runs a drill in a test or a Ginkgo spec
//
// Other programs start with the examples of harness/drill and harness/rehearse. These packages are meant for users:
//
//	harness            the types that all other packages share
//	harness/drill      runs a scenario, and evaluates stored evidence
//	harness/rehearse   tests whether a backup restores
//	harness/sweep      measures a snapshot policy
//	harness/container  provides hosts as containers
//	harness/process    provides hosts as processes
//	harness/pods       provides hosts as Kubernetes Pods
//	harness/fault      the faults for your own scenarios
//	harness/check      the checks for your own scenarios
//	scenarios          the built-in scenarios
//	recovery           the published recovery procedures
//	reports            the results of drills and rehearsals
//	reports/policy     snapshot policies and their results
//	reports/render     formats results as text, Markdown, HTML or JUnit
//	fixtures/embedded  links etcd and its tools into your program
//
// The other packages implement the firedrill command. Only the names that the manual and its examples show are kept from one
// release to the next, and `firedrill help changelog` has the upgrade step if one of them changes.
package harness
