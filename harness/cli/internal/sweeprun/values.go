package sweeprun

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// hidden is the mask that replaces a value of --env or a line of --input.
const hidden = "***"

// WithoutValues returns a runbook as it is stored and printed: with a mask for each value of its variables, and for each
// line of its input. Empty values stay, because they are no secret.
func WithoutValues(r policy.Runbook) policy.Runbook {
	r.Env = slices.Clone(r.Env)
	for i, entry := range r.Env {
		r.Env[i] = withoutValue(entry)
	}

	r.Input = slices.Clone(r.Input)
	for i, line := range r.Input {
		if line != "" {
			r.Input[i] = hidden
		}
	}
	return r
}

// withoutValue turns NAME=VALUE into NAME=***. It does not return a bare NAME, because a resumed sweep would then read the
// value from the environment, which may hold a production key under that name.
func withoutValue(entry string) string {
	if name, value, _ := strings.Cut(entry, "="); value != "" {
		return name + "=" + hidden
	}
	return entry
}

// ResumeFlags returns the flags that --resume needs in order to get the runbook's values again, with a mask for each value.
func (s *Sweep) ResumeFlags() (flags []string) {
	given := s.Plan.Sweep.Runbook
	stored := s.StoredPlan().Sweep.Runbook
	storedEntries := variablesOf(stored.Env)
	for _, entry := range effective(given.Env) {
		if entry != storedEntries[nameOf(entry)] {
			flags = append(flags, "--env", words.Quote(withoutValue(entry)))
		}
	}
	if slices.Contains(stored.Input, hidden) {
		for _, line := range stored.Input {
			flags = append(flags, "--input", words.Quote(line))
		}
	}
	return append(flags, s.argumentsToResume()...)
}

// ResumedVariables returns the stored variables of a sweep with the values that the user has given again. A variable that was
// not given keeps its stored entry.
func ResumedVariables(stored, given policy.Words) policy.Words {
	resumed := slices.Clone(stored)
	for _, entry := range given {
		isStored := false
		for i := range stored {
			if nameOf(stored[i]) == nameOf(entry) {
				resumed[i] = entry
				isStored = true
			}
		}
		if !isStored {
			resumed = append(resumed, entry) // CheckResumed refuses it
		}
	}
	return resumed
}

func nameOf(entry string) string {
	name, _, _ := strings.Cut(entry, "=")
	return name
}

// CheckResumed returns an error if a runbook's variables or input differ from those of the stored sweep. Values are compared
// only if an earlier firedrill release stored them unmasked. The error never contains a value.
func CheckResumed(given, stored policy.Runbook) error {
	var differences []string
	is := variablesOf(given.Env)
	was := variablesOf(stored.Env)
	for _, entry := range effective(stored.Env) {
		if difference := differenceOf(nameOf(entry), is, was); difference != "" {
			differences = append(differences, difference)
		}
	}
	// The name of a new variable is not quoted, because it is not validated yet, and may be a secret.
	if slices.ContainsFunc(given.Env, func(entry string) bool { return was[nameOf(entry)] == "" }) {
		differences = append(differences, "--env has a variable that the original sweep did not have")
	}

	if len(given.Input) != len(stored.Input) {
		differences = append(differences, fmt.Sprintf("--input has %s, but originally had %d", words.Count(len(given.Input), "line"), len(stored.Input)))
	} else if !slices.EqualFunc(given.Input, stored.Input, func(is, was string) bool { return was == hidden || is == was }) {
		differences = append(differences, "--input has different lines")
	}

	if len(differences) == 0 {
		return nil
	}
	err := errors.New("the sweep was started with different values for its runbook:\n  " + strings.Join(differences, "\n  "))
	return hint.Add(err, "resume with the original values, or start a new sweep with --out DIR")
}

// variablesOf returns the last entry of each variable, by its name.
func variablesOf(env policy.Words) map[string]string {
	entries := map[string]string{}
	for _, entry := range env {
		entries[nameOf(entry)] = entry
	}
	return entries
}

// differenceOf describes how a stored variable differs between two results of variablesOf. It returns "" if it does not.
func differenceOf(name string, is, was map[string]string) string {
	now, isGiven := is[name]
	before := was[name]
	isKnown := before != name && before != name+"="+hidden
	if now == name {
		now += "=" + os.Getenv(name)
	}

	switch {
	case !isGiven:
		return "--env " + name + " is missing"
	case isKnown && now != before:
		return "--env " + name + " has a different value"
	}
	return ""
}

// effective returns the entries that no later entry overrides.
func effective(env policy.Words) (entries []string) {
	last := variablesOf(env)
	for _, entry := range env {
		if last[nameOf(entry)] == entry && !slices.Contains(entries, entry) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// WithAnyValues turns each bare NAME into NAME=, so that the runbook of a finished sweep can be loaded even if the environment
// does not set the variable.
func WithAnyValues(env policy.Words) policy.Words {
	env = slices.Clone(env)
	for i, entry := range env {
		if !strings.Contains(entry, "=") {
			env[i] += "="
		}
	}
	return env
}

// CheckMissing returns an error that lists the values which a runbook needs again, because WithoutValues has removed them.
func CheckMissing(r policy.Runbook) error {
	var missing, remedies []string
	for _, entry := range effective(r.Env) {
		if name, value, _ := strings.Cut(entry, "="); value == hidden {
			missing = append(missing, "--env "+name)
		}
	}
	if len(missing) > 0 {
		remedies = append(remedies, "pass each variable as --env NAME=VALUE, or as --env NAME to read it from the environment")
	}

	if slices.Contains(r.Input, hidden) {
		missing = append(missing, "--input ("+words.Count(len(r.Input), "line")+")")
		remedies = append(remedies, "pass all --input lines again, in the original order")
	}

	if len(missing) == 0 {
		return nil
	}
	err := fmt.Errorf("a sweep does not store the values of --env and --input, and these are missing: %s", strings.Join(missing, ", "))
	return hint.Add(err, "%s", strings.Join(remedies, "; "))
}
