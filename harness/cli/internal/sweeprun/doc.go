// Package sweeprun turns a snapshot policy into drills, and runs them: it chooses the scenarios, checks the disk space,
// makes the datasets and prints the progress. It keeps the values of the runbook's variables and input out of the results.
//
// harness/sweep, which knows no scenarios and no runtimes, orders the runs and stores their results.
//
// # Resuming
//
// Another version of firedrill continues the sweep with a warning, and the result names each version.
//
// A sweep stores and prints `***` for the values of --env and --input, and for the secrets in --arg, --set, --expect-setting and
// --etcd-arg. So --resume needs them again. The command that an interrupted sweep prints has these flags: replace each `***`, or
// name the --plan or policy file with the values. Only a variable that was passed as `--env NAME` is read from the environment
// again. firedrill cannot determine whether a value has changed.
//
// If `sweep.json` of an earlier version has the values, it keeps them, and --resume uses them without printing them.
package sweeprun
