package secrets

import (
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/texts"
	"github.com/etcd-firedrill/firedrill/reports"
)

// MaskValues returns a text or a report without the values of a runbook's Env and Input. It is for the results of drills that
// ran without RunbookOptions.MaskValues, and masks by the same rules.
func MaskValues[T string | reports.Report](result T, o drill.RunbookOptions) T {
	var passwords password.Masker
	runbook.LearnValues(&passwords, o.Env, o.Input)
	return texts.Masked(result, passwords.Known)
}

// MaskArgs returns arguments without their secrets, so that they can be stored. path is the runbook that gets them, whose text
// shows which of them are passwords. It may be empty.
func MaskArgs(path string, args []string) []string {
	if len(args) == 0 {
		return args
	}
	source, _ := runbook.ReadLocal(path) // a drill reports an unreadable runbook
	var passwords password.Masker
	runbook.Options{Args: args}.LearnSecrets(&passwords, source)
	return passwords.Args(args)
}
