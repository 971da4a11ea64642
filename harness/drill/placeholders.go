package drill

import (
	"fmt"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkPlaceholders returns an error for a placeholder that has no value in the plan's scenario.
func (p *plan) checkPlaceholders(o runbook.Options) error {
	s := p.scenario
	reasons := map[string]string{}
	if p.replacement == nil || len(p.replacement.Hosts) == 0 {
		reasons[runbook.Replacement] = "no machine replaces a host in this drill"
		reasons[runbook.ReplacementAddress] = reasons[runbook.Replacement]
	}
	if s.Backups.Every == 0 {
		reasons[runbook.Backup] = "the scenario takes no backups"
		reasons[runbook.BackupName] = reasons[runbook.Backup]
		reasons[runbook.BackupDir] = reasons[runbook.Backup]
	}
	if !slices.ContainsFunc(s.Break, isDeletion) {
		reasons[runbook.BackupBeforeDeletion] = "the scenario deletes no keys"
	} else if p.layout != nil && p.layout.Job == nil && harness.InS3(p.layout.Backup) {
		reasons[runbook.BackupBeforeDeletion] = "a bucket gets only the newest backup, unless cluster.yaml has your backup-job"
	}
	if s.Victims.Survivor == "" {
		reasons[runbook.SurvivorAddress] = "the disaster affects all hosts equally"
	}
	if !hasVictims(s) {
		for _, name := range []string{runbook.VictimAddress, runbook.VictimID, runbook.SurvivorAddress} {
			reasons[name] = "the scenario is not one of the disasters"
		}
	}

	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		if option := o.OptionWith(name); option != "" {
			err := fmt.Errorf("%s in --%s has no value, because %s", name, option, reasons[name])
			return hint.ForOptions(hint.Add(err, "replace the placeholder with a value, or choose another disaster"), option)
		}
	}
	return nil
}

// neededBackup returns the placeholder of the backup from which the plan's disaster is recovered, or "" if it has no backups.
func (p *plan) neededBackup() string {
	switch {
	case p.scenario.Backups.Every == 0:
		return ""
	case slices.ContainsFunc(p.scenario.Break, isDeletion): // the newest backup lacks the deleted keys
		return runbook.BackupBeforeDeletion
	}
	return runbook.Backup
}

func isDeletion(f harness.Fault) bool {
	_, is := f.(fault.DeletePrefix)
	return is
}

// withAddressPlaceholders returns a copy of a cluster in which the placeholder of a host's address is an alias of that host.
// This lets a Markdown runbook use the placeholder as an ssh destination.
func withAddressPlaceholders(cluster layout.Cluster, v harness.Victims) *layout.Cluster {
	cluster.Members = slices.Clone(cluster.Members)
	cluster.NewMachines = slices.Clone(cluster.NewMachines)
	addAliases := func(host string, aliases ...string) {
		addAliasesTo(cluster.Members, host, aliases)
		addAliasesTo(cluster.NewMachines, host, aliases)
	}

	if len(v.Hosts) == 1 {
		addAliases(v.Hosts[0], runbook.VictimAddress)
		addAliases(cluster.Successor(v.Hosts[0]), runbook.Replacement, runbook.ReplacementAddress)
	}
	addAliases(v.Survivor, runbook.SurvivorAddress)
	return &cluster
}

func addAliasesTo(machines []layout.Member, host string, aliases []string) {
	for i, m := range machines {
		if m.Host == host {
			machines[i].Aliases = slices.Concat(m.Aliases, aliases)
		}
	}
}

// withPlaceholderValues returns a check with the placeholders of --expect-setting replaced.
func (p *plan) withPlaceholderValues(c harness.Check) harness.Check {
	if safe, ok := c.(check.AsSafeAsBefore); ok && p.runbook != nil {
		safe.Expected = p.runbook.Values.FillAll(safe.Expected)
		return safe
	}
	return c
}
