package drill

import (
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/reports"
)

// MaskValues returns a text or a report without the values of a runbook's Env and Input. It is for the results of drills that
// ran without RunbookOptions.MaskValues, and masks by the same rules.
func MaskValues[T string | reports.Report](result T, o RunbookOptions) T {
	var passwords password.Masker
	runbook.LearnValues(&passwords, o.Env, o.Input)
	return record.MaskTexts(result, passwords.Known)
}

// MaskArgs returns arguments without their secrets, so that they can be stored. path is the runbook that gets them, whose text
// shows which of them are passwords. It may be empty.
func MaskArgs(path string, args []string) []string {
	if len(args) == 0 {
		return args
	}
	var passwords password.Masker
	runbook.Options{Args: args}.LearnSecrets(&passwords, textOf(path))
	return passwords.Args(args)
}
