package derived

import "github.com/etcd-firedrill/firedrill/harness"

// Outcome returns the outcome of a step by its exit status. Only Ansible reports more than that.
func Outcome(s harness.StepRecord) harness.StepOutcome {
	switch {
	case s.Error != "":
		return harness.StepUnfinished
	case s.Output.ExitCode != 0:
		return harness.StepFailed
	}
	return harness.StepSucceeded
}
