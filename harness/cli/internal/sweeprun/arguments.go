package sweeprun

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/secrets"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// argumentFlags are the flags whose values a sweep stores without their secrets.
var argumentFlags = []string{"--arg", "--set", "--expect-setting", "--etcd-arg"}

// argumentsOf returns the values of argumentFlags.
func argumentsOf(r policy.Runbook, etcdArgs []string) map[string][]string {
	return map[string][]string{"--arg": r.Arg, "--set": r.Set, "--expect-setting": r.ExpectSetting, "--etcd-arg": etcdArgs}
}

func (s *Sweep) givenArguments(flag string) []string {
	return argumentsOf(s.Plan.Sweep.Runbook, s.EtcdArgs)[flag]
}

// storedArguments returns the values of one of argumentFlags as sweep.json has them. A resumed sweep of an earlier release keeps
// them unmasked.
func (s *Sweep) storedArguments(flag string) []string {
	given := s.givenArguments(flag)
	if s.Stored != nil && slices.Equal(given, argumentsOf(s.Stored.Sweep.Runbook, s.Stored.EtcdArgs)[flag]) {
		return given
	}
	return secrets.MaskArgs(s.Plan.Sweep.Runbook.File, given)
}

// argumentsToResume returns the flags that --resume needs again, because one of their values is masked.
func (s *Sweep) argumentsToResume() (flags []string) {
	for _, flag := range argumentFlags {
		if stored := s.storedArguments(flag); slices.ContainsFunc(stored, hasMask) {
			for _, value := range stored {
				flags = append(flags, flag, words.Quote(value))
			}
		}
	}
	return flags
}

// CheckArguments returns an error if an unfinished sweep is resumed with a mask in place of a secret.
func (s *Sweep) CheckArguments() error {
	if s.Stored == nil || s.Stored.Finished {
		return nil
	}
	missing := slices.DeleteFunc(slices.Clone(argumentFlags), func(flag string) bool {
		return !slices.ContainsFunc(s.givenArguments(flag), hasMask)
	})
	if len(missing) == 0 {
		return nil
	}
	return hint.Add(fmt.Errorf("a sweep does not store secrets, and those in %s are missing", words.And(missing)),
		"pass these flags again, and replace each %s: %s", hidden, strings.Join(s.argumentsToResume(), " "))
}

func hasMask(value string) bool { return strings.Contains(value, hidden) }
