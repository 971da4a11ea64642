package sweeprun

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/secrets"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// PrintedRunbook returns a copy of r that is safe to print. It masks the values of --env and --input, and the passwords in
// arguments and placeholders.
func PrintedRunbook(r policy.Runbook) policy.Runbook {
	r = WithoutValues(r)
	r.Arg = WithoutPasswords(r.Arg)
	r.Set = WithoutPasswords(r.Set)
	r.ExpectSetting = WithoutPasswords(r.ExpectSetting)
	return r
}

// WithoutPasswords masks the passwords in a list of arguments.
func WithoutPasswords(args []string) []string { return secrets.MaskArgs("", args) }

// Printed returns a copy of a sweep's result with secrets masked. Earlier firedrill releases stored the values of --env and
// --input, so those values are also masked wherever a run quotes them.
func Printed(r policy.Result) policy.Result {
	values := storedValues(r.Sweep.Runbook)
	mask := func(text string) string { return secrets.MaskValues(text, values) }
	r.Sweep.Runbook = PrintedRunbook(r.Sweep.Runbook)
	r.EtcdArgs = WithoutPasswords(r.EtcdArgs)

	r.Runs = slices.Clone(r.Runs)
	for i := range r.Runs {
		run := &r.Runs[i]
		run.Broke = mask(run.Broke)
		run.Lines = slices.Clone(run.Lines)
		for j := range run.Lines {
			run.Lines[j].Command = mask(run.Lines[j].Command)
		}
	}

	r.Lines = slices.Clone(r.Lines)
	for i := range r.Lines {
		r.Lines[i].Command = mask(r.Lines[i].Command)
	}
	r.Targets = slices.Clone(r.Targets)
	for i := range r.Targets {
		r.Targets[i].Detail = mask(r.Targets[i].Detail)
	}
	return r
}

// PrintedReport masks the sweep's stored --env and --input values in the report of one of its drills. Earlier firedrill
// releases masked only the values that looked like passwords.
func PrintedReport(report reports.Report, stored policy.Runbook) reports.Report {
	values := storedValues(stored)
	for _, line := range values.Input { // MaskValues skips short lines
		report.Rerun = strings.ReplaceAll(report.Rerun, "--input "+words.Quote(line)+" ", "--input "+words.Quote(hidden)+" ")
	}
	return secrets.MaskValues(report, values)
}

// storedValues returns the variables and the lines of input whose values a sweep has stored.
func storedValues(r policy.Runbook) (values drill.RunbookOptions) {
	for _, entry := range r.Env {
		if withoutValue(entry) != entry {
			values.Env = append(values.Env, entry)
		}
	}
	for _, line := range r.Input {
		if line != "" && line != hidden {
			values.Input = append(values.Input, line)
		}
	}
	return values
}
