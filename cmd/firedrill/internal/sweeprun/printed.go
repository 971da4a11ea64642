package sweeprun

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// PrintedRunbook returns a runbook without the values of its variables and its input, and without the passwords in its
// arguments and placeholders. A sweep stores those, because it needs them when it is resumed.
func PrintedRunbook(r policy.Runbook) policy.Runbook {
	r = WithoutValues(r)
	r.Arg = WithoutPasswords(r.Arg)
	r.Set = WithoutPasswords(r.Set)
	r.ExpectSetting = WithoutPasswords(r.ExpectSetting)
	return r
}

// WithoutPasswords masks the passwords in a list of arguments.
func WithoutPasswords(args []string) []string {
	if len(args) == 0 {
		return args
	}
	return bastion.Masked(args)
}

// Printed returns a sweep as it may be printed. A sweep of an earlier version has the values of its variables and its input
// in its plan, and its runs may quote them.
func Printed(r policy.Result) policy.Result {
	mask := storedValues(r.Sweep.Runbook).Replace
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

// PrintedReport returns the JSON report of one of a sweep's drills without the values that the sweep has stored. A drill of
// an earlier version masked only those that looked like passwords.
func PrintedReport(report []byte, stored policy.Runbook) ([]byte, error) {
	var decoded any
	decoder := json.NewDecoder(bytes.NewReader(report))
	decoder.UseNumber() // IDs have 64 bits
	if err := decoder.Decode(&decoded); err != nil {
		return nil, err
	}
	return json.Marshal(replaceStrings(decoded, storedValues(stored)))
}

// replaceStrings edits each string of decoded JSON, except for the keys.
func replaceStrings(decoded any, replacer *strings.Replacer) any {
	switch value := decoded.(type) {
	case string:
		return replacer.Replace(value)
	case []any:
		for i := range value {
			value[i] = replaceStrings(value[i], replacer)
		}
	case map[string]any:
		for key := range value {
			value[key] = replaceStrings(value[key], replacer)
		}
	}
	return decoded
}

// minMasked is the length in bytes from which a value is masked wherever it appears, as a drill does it.
const minMasked = 6

// storedValues returns a replacer that masks a runbook's values: each in its flag, and a long one everywhere.
func storedValues(r policy.Runbook) *strings.Replacer {
	var replacements, values []string
	for _, entry := range r.Env {
		if name, value, _ := strings.Cut(entry, "="); value != "" {
			replacements = append(replacements, "--env "+words.Quote(entry)+" ", "--env "+name+" ")
			values = append(values, value)
		}
	}
	for _, line := range r.Input {
		if line != "" && line != hidden {
			replacements = append(replacements, "--input "+words.Quote(line)+" ", "--input "+words.Quote(hidden)+" ")
			values = append(values, line)
		}
	}

	// The first match counts, and a value may begin with another.
	slices.SortFunc(values, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	for _, value := range values {
		if len(value) >= minMasked {
			replacements = append(replacements, value, hidden)
		}
	}
	return strings.NewReplacer(replacements...)
}
