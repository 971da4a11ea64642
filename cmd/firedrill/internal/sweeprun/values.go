package sweeprun

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// hidden stands for a line of --input.
const hidden = "***"

// WithoutValues returns a runbook as it is stored and printed: with the names of its variables, and with a mask for each
// line of its input. Empty values stay, because they are no secret.
func WithoutValues(r policy.Runbook) policy.Runbook {
	r.Env = slices.Clone(r.Env)
	for i, entry := range r.Env {
		if name, value, _ := strings.Cut(entry, "="); value != "" {
			r.Env[i] = name
		}
	}

	r.Input = slices.Clone(r.Input)
	for i, line := range r.Input {
		if line != "" {
			r.Input[i] = hidden
		}
	}
	return r
}

// ResumedVariables returns the stored variables of a sweep with the values that the user has given again. A variable that was
// not given keeps its stored entry, so a name is read from the environment.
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

// CheckResumed returns an error if a runbook has other variables or another input than those of the stored sweep. It can
// compare values only with a sweep of an earlier version, which has stored them. The error quotes no value.
func CheckResumed(given, stored policy.Runbook) error {
	var differences []string
	is, was := variablesOf(given.Env), variablesOf(stored.Env)
	for _, entry := range slices.Concat(stored.Env, given.Env) {
		if difference := differenceOf(nameOf(entry), is, was); difference != "" && !slices.Contains(differences, difference) {
			differences = append(differences, difference)
		}
	}

	if len(given.Input) != len(stored.Input) {
		differences = append(differences, fmt.Sprintf("--input has %s, and had %d", words.Count(len(given.Input), "line"), len(stored.Input)))
	} else if !slices.EqualFunc(given.Input, stored.Input, func(is, was string) bool { return was == hidden || is == was }) {
		differences = append(differences, "--input has other lines")
	}

	if len(differences) == 0 {
		return nil
	}
	err := errors.New("the sweep was begun with other values for its runbook:\n  " + strings.Join(differences, "\n  "))
	return hint.Add(err, "resume it as it was begun, or begin another with --out DIR")
}

// variablesOf returns the last entry of each variable, by its name.
func variablesOf(env policy.Words) map[string]string {
	entries := map[string]string{}
	for _, entry := range env {
		entries[nameOf(entry)] = entry
	}
	return entries
}

// differenceOf describes how a variable differs between two results of variablesOf. It returns "" if it does not.
func differenceOf(name string, is, was map[string]string) string {
	now, isGiven := is[name]
	before, wasGiven := was[name]
	if now == name {
		now += "=" + os.Getenv(name)
	}

	switch {
	case !wasGiven:
		return "--env " + name + " is new"
	case !isGiven:
		return "--env " + name + " is missing"
	case before != name && now != before:
		return "--env " + name + " has another value"
	}
	return ""
}

// FromEnvironment returns the variables of a runbook whose values are read from firedrill's environment.
func FromEnvironment(r policy.Runbook) (names []string) {
	last := variablesOf(r.Env)
	for _, entry := range r.Env {
		if last[entry] == entry && !strings.Contains(entry, "=") && !slices.Contains(names, entry) {
			names = append(names, entry)
		}
	}
	return names
}

// WithAnyValues gives each variable without a value an empty one. With these the runbook of a finished sweep can be loaded,
// whatever the environment has.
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
	for _, name := range FromEnvironment(r) {
		if os.Getenv(name) == "" {
			missing = append(missing, "--env "+name)
		}
	}
	if len(missing) > 0 {
		remedies = append(remedies, "export each variable, or give it as --env NAME=VALUE")
	}

	if slices.Contains(r.Input, hidden) {
		missing = append(missing, "--input ("+words.Count(len(r.Input), "line")+")")
		remedies = append(remedies, "give all lines of --input again, in their order")
	}

	if len(missing) == 0 {
		return nil
	}
	err := fmt.Errorf("a sweep does not store the values of --env and --input, and these are missing: %s", strings.Join(missing, ", "))
	return hint.Add(err, "%s", strings.Join(remedies, "; "))
}
