package sweeprun

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/secrets"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// The keys of Sweep.Inputs, besides those of the files.
const (
	ValuesKey = "values"
	HostsKey  = "hosts"
)

var inputNames = map[string]string{
	status.RunbookKey: "the runbook", status.UsedFilesKey: "the runbook's other files", status.ClusterKey: "the cluster's files",
	ValuesKey: "the values of --env and --input", HostsKey: "the flags for the hosts",
}

// Values returns the variables and the input of a runbook. Passwords are masked, because they may be renewed during a sweep.
func Values(r policy.Runbook) (values []string, mayBeSecret bool) {
	entries := effective(r.Env)
	for i, entry := range entries {
		if !strings.Contains(entry, "=") {
			entries[i] += "=" + os.Getenv(entry)
		}
	}
	slices.Sort(entries)
	values = append(secrets.MaskArgs(r.File, entries), r.Input...)
	return values, slices.ContainsFunc(values, func(value string) bool { return !publicValue.MatchString(value) })
}

// publicValue matches a confirmation, and a variable whose value is empty or masked.
var publicValue = lazyregexp.New(`^(?i:y|yes|n|no|\w+=(\*\*\*)?)?$`)

// storedChecksums returns the checksums of today's inputs for a new sweep, and those that a resumed one has begun with.
func (s *Sweep) storedChecksums(today map[string]string) (map[string]string, error) {
	stored := map[string]string{}
	if s.Stored == nil {
		for key, checksum := range today {
			stored[key] = s.AddSalt(checksum)
		}
		return stored, nil
	}

	maps.Copy(stored, s.Stored.Checksums)
	maps.DeleteFunc(stored, func(_, checksum string) bool { return checksum == "" })
	if slices.ContainsFunc(slices.Collect(maps.Values(stored)), s.Salts.IsForeign) {
		return nil, hint.Add(fmt.Errorf("the sweep in %s cannot be resumed, because %s", s.Dir, salts.ForeignProblem), salts.ForeignAdvice)
	}
	return stored, compareInputs(stored, today, s.Salts.Same)
}

// checkUnchanged is called before each drill, which reads the files again.
func (s *Sweep) checkUnchanged(first map[string]string) error {
	now, err := s.Inputs()
	if err != nil {
		return err
	}
	return compareInputs(first, now, func(was, is string) bool { return was == is })
}

func compareInputs(was, is map[string]string, isSame func(was, is string) bool) error {
	var changed []string
	for _, key := range slices.Sorted(maps.Keys(was)) {
		if !isSame(was[key], is[key]) {
			changed = append(changed, cmp.Or(inputNames[key], key))
		}
	}
	if changed == nil {
		return nil
	}
	return hint.Add(fmt.Errorf("%w: the checksum of %s is different", sweep.ErrOtherPlan, words.And(changed)),
		"undo the change, or start a new sweep; --exclude names files in the runbook's directory that it does not need")
}
