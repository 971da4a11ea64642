package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// DcosRestore re-creates the cluster of a DC/OS Kubernetes package from its previous backup. It replaces the lost hosts, fetches
// the backup, stops and wipes the survivors, and restores each member with its original peer URLs and token. As with the original
// package, the cluster ID is unchanged and revisions are reused.
type DcosRestore struct {
	Survivors []string // hosts that were not lost
	// From is the scenario of the document that asks for the restore.
	From harness.Source
}

const dcosDocument = "DC/OS: Troubleshooting etcd"

// DcosScenario cites a section of the DC/OS etcd troubleshooting guide.
func DcosScenario(section string) harness.Source {
	return harness.Source{Document: dcosDocument, Section: section}
}

const uninstalling = "uninstalling the package"

// Steps returns the steps for any number of members. At least one member must be lost.
func (p DcosRestore) Steps(hosts []string) ([]harness.Step, error) {
	for _, h := range p.Survivors {
		if !slices.Contains(hosts, h) {
			return nil, fmt.Errorf("the survivor %s is not one of the hosts %v", h, hosts)
		}
	}
	lost := without(hosts, p.Survivors...)
	if len(lost) == 0 {
		return nil, fmt.Errorf("all of the hosts %v survive, so there is nothing to restore", hosts)
	}
	steps := []harness.Step{
		{Name: "order new hosts", From: p.From, Do: harness.NewHosts{Names: lost},
			Why: "simulates the scheduler, which finds other agents for the tasks"},
		{Name: "fetch the backup to every host", From: p.From, On: harness.Everyone, AtOnce: true,
			Do: harness.FetchBackup{To: snapshotPath}, Completes: harness.Fetch,
			Why: "simulates Ark, which reads backups for the package's restore command; done before anything is wiped, in case no backup is intact"},
	}
	steps = append(steps, stopAndWipe(harness.Everyone, p.From, uninstalling)...)
	initial := clusterOf(hosts)
	return append(steps,
		harness.Step{Name: "restore the backup on every host", From: p.From, On: harness.Everyone, AtOnce: true,
			Replaces: true, Completes: harness.Restore,
			Do: restoreSnapshot(snapshotPath, initial, "{{token}}")},
		harness.Step{Name: "start etcd on every host", From: p.From, On: harness.Everyone,
			Do: startWith("", "initial-cluster="+initial, "initial-cluster-state=new")},
		harness.Step{Name: "wait until every member is healthy", On: harness.Hosts(hosts[0]), Await: true,
			Do:  healthy(hosts...),
			Why: "simulates the package's deployment plan, which is complete when its tasks are ready"},
		harness.Step{Name: "point clients at the cluster", Do: harness.Announce{Hosts: hosts},
			Why: "the new members use the old addresses, so clients reconnect"},
	), nil
}

// DcosScaleUp is what the document advises for a scale-up that failed: uninstall,
// restore the backup that was taken before it to a new cluster, and scale up
// again. Members are added as voters, one after another, as the package's etcd did.
type DcosScaleUp struct {
	To int // members afterwards
}

// Steps returns the steps for scaling up a single-member cluster.
func (p DcosScaleUp) Steps(hosts []string) ([]harness.Step, error) {
	if len(hosts) != 1 || p.To < 2 {
		return nil, fmt.Errorf("the procedure scales from one member to several, not from %d to %d", len(hosts), p.To)
	}
	first := hosts[0]
	from := DcosScenario("Scenario 2, perform a backup of the existing installation")
	on := harness.Hosts(first)
	fetch := harness.Step{Name: "fetch the backup", From: from, On: on, Do: harness.FetchBackup{To: snapshotPath}, Completes: harness.Fetch,
		Why: "simulates Ark, which reads backups for the package's restore command; done before anything is wiped, in case no backup is intact"}
	steps := append(append([]harness.Step{fetch}, stopAndWipe(harness.Everyone, from, uninstalling)...),
		harness.Step{Name: "restore the backup to a new cluster", From: from, On: on, Replaces: true, Completes: harness.Restore, Do: restoreSnapshot(snapshotPath, onlyMember, "{{token}}")},
		harness.Step{Name: "start etcd on " + first, From: from, On: on, Do: startWith(first, "initial-cluster="+onlyMember, "initial-cluster-state=new")},
		harness.Step{Name: "wait until " + first + " is healthy", On: on, Await: true, Do: healthy(first),
			Why: "simulates the package's deployment plan, which is complete when its tasks are ready"},
		harness.Step{Name: "point clients at " + first, Do: harness.Announce{Hosts: []string{first}},
			Why: "the new cluster uses the old address, so clients reconnect"})
	all := []string{first}
	for len(all) < p.To {
		h := harness.HostName(len(all) + 1)
		all = append(all, h)
		again := DcosScenario("Scenario 2, retry the scale-up")
		steps = append(steps, harness.Step{Name: "order host " + h, From: again, Do: harness.NewHosts{Names: []string{h}},
			Why: "simulates the scheduler, which finds an agent for the task"})
		steps = append(steps, join{host: h, through: first, members: slices.Clone(all), from: again}.steps()...)
	}
	return append(steps,
		harness.Step{Name: "wait until every member is healthy", On: on, Await: true, Do: healthy(all...),
			Why: "simulates the package's deployment plan, which is complete when its tasks are ready"},
		harness.Step{Name: "point clients at all members", Do: harness.Announce{Hosts: all},
			Why: "simulates the service name, which resolves to every task"},
	), nil
}
