package status

import (
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// The keys of checksums that are not options.
const (
	RunbookKey     = "runbook"
	RunbookNameKey = "runbook name"
	UsedFilesKey   = "used files"
	ClusterKey     = "cluster"
	ArgumentsKey   = "arguments"
)

// EmptyDir takes the place of the checksum of an empty directory of the cluster. Git drops such a directory, so a run without it
// counts. A run that had it may have needed it.
const EmptyDir = "directory"

// differingKeys returns the sorted keys whose checksums are known to differ from today's. A key may be absent.
func differingKeys(known salts.Known, stored, today map[string]string) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(stored)), maps.Keys(today))
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool {
		return !known.Differs(stored[key], today[key])
	})
}

// compare records the inputs of a command's run that differ from today's.
func (r *Row) compare(command option.Commands, known salts.Known, stored, today reports.PlanInputs) {
	r.isForeign = slices.ContainsFunc(slices.Collect(maps.Values(stored.Checksums)), known.IsForeign)
	for _, key := range differingKeys(known, stored.Checksums, today.Checksums) {
		if isOfFiles(key) || option.Exemption(command, key) == "" {
			r.Changes = append(r.Changes, key)
		}
	}
	for name, checksum := range stored.Files {
		if checksum == EmptyDir && today.Files[name] != EmptyDir && !slices.Contains(r.Changes, ClusterKey) {
			r.Changes = append(r.Changes, ClusterKey)
		}
	}
	if stored.Files != nil && slices.ContainsFunc(r.Changes, isOfFiles) {
		r.ChangedFiles = slices.DeleteFunc(differingKeys(known, stored.Files, today.Files), func(name string) bool {
			return stored.Files[name] == "" && today.Files[name] == EmptyDir
		})
	}
}

func isOfFiles(key string) bool {
	return slices.Contains([]string{RunbookKey, RunbookNameKey, UsedFilesKey, ClusterKey}, key)
}

// applyChanges completes an assessment. A pass with other inputs proves nothing, but a failure stays a failure. A run whose
// inputs cannot be compared may be of today's, so unless it has passed, an older pass does not replace it.
func (r *Row) applyChanges() {
	r.meetsLimits = r.State == Passed
	r.isCurrent = len(r.Changes) == 0 && (!r.isForeign || r.State != Passed)
	if r.isForeign && r.isCurrent {
		r.Detail = strings.TrimPrefix(r.Detail+"; "+salts.ForeignProblem, "; ")
	}
	if r.State != Passed || r.isCurrent {
		return
	}
	r.State = Changed
	r.Detail = r.describeChanges()
	if len(r.Changes) == 0 {
		r.Detail = "unknown, because " + salts.ForeignProblem + "; " + salts.ForeignAdvice
	}
}

// withoutChecksums returns the row of a run whose inputs are unknown.
func (r Row) withoutChecksums() Row {
	r.meetsLimits = r.State == Passed
	if r.State == Passed {
		r.State = Changed
		r.Detail = "unknown, because the run has no checksums"
	}
	return r
}

const maxNamedChanges = 3

// describeChanges names the changed files and keys.
func (r Row) describeChanges() string {
	names := r.Changes
	if len(r.ChangedFiles) > 0 {
		names = slices.Concat(r.ChangedFiles, slices.DeleteFunc(slices.Clone(r.Changes), isOfFiles))
	}
	return words.Few(names, maxNamedChanges, len(names))
}
