package main

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/status"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// addChecksums records the inputs of a plan's disaster in a batch. test stores them with each drill, and status compares them with
// today's. It also reports whether the runbook is a starter with an outdated template.
func addChecksums(b *harness.Batch, plan planfile.Plan, r request) (isOutdated bool, err error) {
	o := r.options.drill
	o.RunbookName = r.options.runbook.path
	if o.Runbook, err = r.options.runbook.options(); err != nil {
		return false, err
	}
	written, _ := plan.Disaster(r.scenario.Name)
	o.Runbook.Env = written.Settings["env"].Values // a CI job passes its secrets with --env

	sums, err := drill.ReadChecksums(o, plan.Path)
	if err != nil {
		return false, err
	}
	ofCluster, err := drill.ClusterChecksum(o.Cluster)
	if err != nil {
		return false, err
	}

	b.RunbookSHA256 = sums.Runbook
	b.Checksums = map[string]string{
		status.UsedFilesKey: sums.UsedFiles,
		status.ClusterKey:   ofCluster,
		status.ArgumentsKey: checksumOf(runbookArguments(written.Settings)),
	}
	for _, name := range option.With(option.Limit | option.ChoosesEtcd | option.Compared) {
		if values := comparedValues(r.options.hosts.flags.Lookup(name)); len(values) > 0 {
			b.Checksums[name] = checksumOf(values)
		}
	}
	return sums.IsOutdatedStarter, nil
}

// runbookArguments returns the keys that say how a runbook is started, as the plan has them.
func runbookArguments(settings planfile.Settings) (lines []string) {
	for _, name := range slices.Sorted(slices.Values(option.With(option.OfRunbook))) {
		if values := settings[name].Written(); len(values) > 0 {
			lines = append(lines, fmt.Sprintf("%s %q", name, values))
		}
	}
	return lines
}

// comparedValues returns the values of a flag in a form that depends neither on their order nor on the working directory.
func comparedValues(f *pflag.Flag) (values []string) {
	for _, value := range effectiveValues(f) {
		if option.Named(f.Name).Is(option.Path) {
			value = filepath.Base(value)
		}
		values = append(values, value)
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func checksumOf(values []string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", values)))
}
