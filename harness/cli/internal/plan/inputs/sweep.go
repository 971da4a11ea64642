package inputs

import (
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// OfSweep reads the inputs of a sweep that are not among its stored settings. hosts are the flags that it does not store, and
// values is the checksum of the values that it masks.
func OfSweep(s *sweeprun.Sweep, plan planfile.Plan, hosts []string, values string) (map[string]string, error) {
	checksums := map[string]string{sweeprun.HostsKey: ChecksumOf(hosts)}
	r := s.Plan.Sweep.Runbook
	if r.File == "" {
		return checksums, nil
	}
	options := optionsOfSweep(r)
	options.Out = s.Dir
	sums, err := readChecksums(options, plan.Path)
	if err != nil {
		return nil, err
	}
	project, err := sums.Compared(plan.RunbookFiles(), func(name string, start []byte) bool {
		return results.IsOutput(name, start) || logName.MatchString(name)
	})
	if err != nil {
		return nil, err
	}
	checksums[sweeprun.ValuesKey] = ChecksumOf([]string{values})
	checksums[status.RunbookKey] = sums.Runbook
	checksums[status.UsedFilesKey] = project.Files.Total()
	checksums[status.ClusterKey], _, err = layout.Checksums(options.Cache, options.Cluster)
	return checksums, err
}

// logName matches the usual files for the output of a sweep, which grow while it runs.
var logName = lazyregexp.New(`(^|[./])(log|out|err)$`)

// SourcesOfSweep returns the sources of the runbook's checksum in a sweep that stores no inputs of a plan.
func SourcesOfSweep(r policy.Runbook, plan planfile.Plan) Sources {
	s := Sources{variables: WithOutsideValues(r.Env, nil), values: r.Set, options: optionsOfSweep(r)}
	if r.File != "" {
		s.addFilesOf(s.options, plan)
	}
	return s
}

// optionsOfSweep returns the options that decide which files the drills of a sweep copy.
func optionsOfSweep(r policy.Runbook) drill.Options {
	return drill.Options{
		RunbookName: r.File, Cluster: r.Cluster, NotCopied: r.Exclude,
		Runbook: drill.RunbookOptions{Args: r.Arg, Input: r.Input, Root: r.ProjectRoot, MaskValues: true},
	}
}
