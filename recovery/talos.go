package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// TalosRecover recovers a Talos control plane that has lost quorum. It inspects and wipes the surviving nodes, bootstraps one node
// from a snapshot, and adds the others as learners, which are then promoted.
type TalosRecover struct {
	Survivors []string // nodes that still respond
	// DBCopy recovers from a copy of the first survivor's database file instead of a snapshot.
	DBCopy bool
	// FromBackup recovers from the latest scheduled snapshot, which the document allows if it is recent enough. Otherwise a new
	// snapshot is taken from a survivor.
	FromBackup bool
	// Convert turns these nodes from machine type init to controlplane first.
	Convert []string
}

// TalosMachineType is the file that simulates a node's machine configuration. It contains "controlplane" or "init".
const TalosMachineType = "/system/state/machinetype"

const talosSnapshot = "/root/db.snapshot"

// noToken is the cluster token that Talos restores with (siderolabs/talos, recoverFromSnapshot in
// internal/app/machined/pkg/system/services/etcd.go): the recovered cluster has an ID of its own.
const noToken = "''"

func talos(section string) harness.Source {
	return harness.Source{Document: "Talos: Disaster Recovery", Section: section}
}

// Steps returns the steps for any number of control plane nodes.
func (p TalosRecover) Steps(hosts []string) ([]harness.Step, error) {
	for _, h := range slices.Concat(p.Survivors, p.Convert) {
		if !slices.Contains(hosts, h) {
			return nil, fmt.Errorf("the node %s is not one of the nodes %v", h, hosts)
		}
	}
	lost := without(hosts, p.Survivors...)
	if len(p.Survivors) > len(hosts)/2 {
		return nil, fmt.Errorf("%d of %d nodes survive: the quorum can be restored, which is the better strategy", len(p.Survivors), len(hosts))
	}
	if (p.DBCopy || len(p.Convert) > 0) && len(p.Survivors) == 0 {
		return nil, fmt.Errorf("none of the nodes %v survives, so there is no database to copy and no node to convert", hosts)
	}
	// Bootstrap a surviving node, so that the snapshot is in place before anything is wiped.
	first := slices.Concat(p.Survivors, hosts)[0]
	var steps []harness.Step
	if len(p.Survivors) > 0 {
		steps = append(steps, talosInspect(p.Survivors, false)...)
		steps = append(steps, p.obtainSnapshot(first))
		steps = append(steps, p.machineTypes()...)
		steps = append(steps, stopAndWipe(harness.Hosts(p.Survivors...), talos("preparing control plane nodes"), "talosctl reset of the EPHEMERAL partition")...)
	}
	steps = append(steps,
		harness.Step{Name: "order new nodes", From: talos("preparing control plane nodes"), Do: harness.NewHosts{Names: lost}},
		harness.Step{Name: "apply the machine configuration", From: talos("preparing control plane nodes"), On: harness.Hosts(lost...), AtOnce: true,
			Do:  harness.Script("mkdir -p /system/state && echo controlplane > " + TalosMachineType),
			Why: "simulates restoring the machine configuration from its backup"},
	)
	if len(p.Survivors) == 0 {
		steps = append(steps, p.obtainSnapshot(first))
	}
	steps = append(append(steps, preparing()), p.bootstrap(first)...)
	members := []string{first}
	for _, h := range without(hosts, first) {
		members = append(members, h)
		steps = append(steps, join{host: h, through: first, members: slices.Clone(members), learner: true, from: talos("recovering from the backup")}.steps()...)
	}
	return append(steps,
		harness.Step{Name: "wait until every member is healthy", From: talos("recovering from the backup"), On: harness.Hosts(first), Await: true, Do: healthy(hosts...)},
		harness.Step{Name: "point clients at all nodes", Do: harness.Announce{Hosts: hosts},
			Why: "the API server of each node uses its local etcd member"},
	), nil
}

// talosInspect compares the nodes' member lists and checks for a quorum. A restore stops if there is a quorum, and a member
// replacement stops if there is none.
func talosInspect(nodes []string, wanted bool) []harness.Step {
	const members = "member list"
	list := `list=$(wget -qO- {{peer name}}/members) && echo "$list"`
	first := harness.Hosts(nodes[0])
	steps := []harness.Step{
		{Name: "list the members on " + nodes[0], From: talos("recovery"), On: first, Do: harness.Script(list),
			Learns: []harness.Fact{{Name: members, Pattern: `(?s)^(.*?)\s*$`}},
			Why:    "simulates talosctl etcd members; every etcd version responds to this request without a quorum"},
	}
	if len(nodes) > 1 {
		steps = append(steps, harness.Step{Name: "compare the members on the other nodes", From: talos("recovery"), On: harness.Hosts(nodes[1:]...),
			Precondition: true, Do: harness.Script(list + ` &&
if test "$list" != '{{known "` + members + `"}}'; then echo "this node lists other members than ` + nodes[0] + `"; exit 1; fi`)})
	}
	ask := harness.Step{Name: "check that the quorum cannot be restored", From: talos("recovery"), On: harness.Hosts(nodes...), AtOnce: true, Precondition: true,
		Do: refuseQuorum("{{etcdctl name}}", "there is a quorum: restore the members that are missing instead", "there is no quorum")}
	if wanted {
		ask.Name = "check that the quorum can be restored"
		ask.Do = wantQuorum("{{etcdctl name}}")
	}
	return append(steps, ask)
}

// machineTypes returns steps that convert the nodes in p.Convert, and then abort if any node has the machine type init.
func (p TalosRecover) machineTypes() []harness.Step {
	var steps []harness.Step
	if len(p.Convert) > 0 {
		on := harness.Hosts(p.Convert...)
		steps = append(steps,
			harness.Step{Name: "stage the conversion to controlplane", From: talos("init node"), On: on, Do: harness.Script("echo controlplane > " + TalosMachineType),
				Why: "simulates talosctl edit mc --mode=staged"},
			harness.Step{Name: "reboot the converted nodes", From: talos("init node"), On: on, Do: harness.Reboot{}})
	}
	return append(steps, harness.Step{Name: "check that no node is of type init", From: talos("init node"), On: harness.Hosts(p.Survivors...), AtOnce: true, Precondition: true,
		Do: harness.Script(`type=$(cat ` + TalosMachineType + `) && echo "{{name}} is of type $type" &&
if test "$type" = init; then echo "nodes of type init cannot be recovered: convert it to controlplane first"; exit 1; fi`)})
}

// preparing returns a step that verifies that etcd is in Talos' Preparing state: waiting to be bootstrapped or to join.
func preparing() harness.Step {
	return harness.Step{Name: "make sure that etcd is preparing on every node", From: talos("recovering from the backup"), On: harness.Everyone, AtOnce: true,
		Do: harness.Script(`if pidof etcd; then echo "STATE Running"; exit 1; fi
if test -e ` + harness.DataDir + ` && test -n "$(ls -A ` + harness.DataDir + `)"; then echo "STATE Finished, the data directory is not empty"; exit 1; fi
echo "STATE Preparing"`),
		Why: "simulates talosctl service etcd"}
}

// obtainSnapshot puts the recovery source on the bootstrap node: a new snapshot, the latest backup, or a copy of the node's database.
func (p TalosRecover) obtainSnapshot(node string) harness.Step {
	on := harness.Hosts(node)
	figures := func(hash, revision, keys, size string) []harness.Fact {
		return []harness.Fact{
			{Name: "hash at save", Pattern: hash}, {Name: "revision at save", Pattern: revision},
			{Name: "total keys at save", Pattern: keys}, {Name: "total size at save", Pattern: size},
		}
	}
	switch {
	case p.DBCopy:
		return harness.Step{Name: "copy the database of " + node, From: talos("disaster database snapshot"), On: on, Completes: harness.Fetch,
			Do:  harness.Script("cp " + harness.DataDir + "/member/snap/db " + talosSnapshot),
			Why: "simulates talosctl cp to the operator's machine; the copy is safe, because only etcd's data directory is wiped later"}
	case len(p.Survivors) > 0 && !p.FromBackup:
		return harness.Step{Name: "create a snapshot of " + node, From: talos("latest etcd snapshot"), On: on, Completes: harness.Fetch,
			Do: harness.Script(`{{etcdctl name}} snapshot save ` + talosSnapshot + ` && etcdutl snapshot status ` + talosSnapshot + ` &&
etcdutl snapshot status ` + talosSnapshot + ` --write-out=json`),
			Learns: figures(`(?m)^([0-9a-f]+), \d+, `, `(?m)^[0-9a-f]+, (\d+), `, `(?m)^[0-9a-f]+, \d+, (\d+), `, `"totalSize":(\d+)`),
			Why:    "simulates talosctl etcd snapshot, which works on an unhealthy cluster and preserves the writes since the last scheduled snapshot"}
	}
	return harness.Step{Name: "fetch the latest snapshot", From: talos("latest etcd snapshot"), On: on, Completes: harness.Fetch,
		Do:     harness.FetchBackup{To: talosSnapshot},
		Learns: figures(`hash ([0-9a-f]+),`, `revision (\d+),`, `total keys (\d+),`, `total size (\d+)`),
		Why:    "done before anything is wiped, in case no snapshot is intact"}
}

func (p TalosRecover) bootstrap(node string) []harness.Step {
	on := harness.Hosts(node)
	from := talos("recovering from the backup")
	figures := harness.Step{Name: "check the snapshot against the saved figures", From: from, On: on,
		Do: harness.Script(`info=$(etcdutl snapshot status ` + talosSnapshot + `) && json=$(etcdutl snapshot status ` + talosSnapshot + ` --write-out=json) &&
echo "recovering from snapshot: $info" &&
case "$info" in "{{known "hash at save"}}, {{known "revision at save"}}, {{known "total keys at save"}}, "*) ;; *) echo "this is not the snapshot that was saved"; exit 1 ;; esac &&
case "$json" in *'"totalSize":{{known "total size at save"}}'[,}]*) ;; *) echo "its size differs from the saved size"; exit 1 ;; esac`),
		Why: "talosctl bootstrap prints the snapshot's hash, revision, key count and size, which must match the values from when it was taken"}
	restore := harness.Step{Name: "bootstrap " + node + " from the snapshot", From: from, On: on, Replaces: true, Completes: harness.Restore,
		Do: restoreSnapshot(talosSnapshot, onlyMember, noToken)}
	if p.DBCopy {
		figures.Name = "read the figures of the copy"
		figures.Do = harness.Script(`echo "recovering from snapshot: $(etcdutl snapshot status ` + talosSnapshot + `)"`)
		figures.Why = "talosctl bootstrap prints the snapshot status before it restores; a copied database has no recorded status to compare with"
		restore.Do = restoreSnapshot(talosSnapshot, onlyMember, noToken, "--skip-hash-check")
		restore.Why = "a copied database has no hash to check"
	}
	return []harness.Step{
		figures,
		restore,
		{Name: "start etcd on " + node, From: from, On: on, Do: startWith(node, "initial-cluster="+onlyMember, "initial-cluster-state=new")},
		{Name: "wait until " + node + " is healthy", From: from, On: on, Await: true, Do: healthy(node)},
		{Name: "point clients at " + node, Do: harness.Announce{Hosts: []string{node}},
			Why: "the control plane endpoint becomes available on this node first"},
	}
}

// TalosReplace replaces a lost node without a restore, as the document recommends when quorum is intact.
type TalosReplace struct{ Lost string }

// Steps needs a quorum without the lost node.
func (p TalosReplace) Steps(hosts []string) ([]harness.Step, error) {
	replace, err := MemberReplace{Lost: p.Lost, From: talos("recovery, restoring quorum")}.Steps(hosts)
	if err != nil {
		return nil, err
	}
	others := without(hosts, p.Lost)
	return append(talosInspect(others, true), replace...), nil
}
