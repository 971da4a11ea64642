package recovery

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// join adds an empty host to a running cluster.
type join struct {
	host    string
	through string   // host that receives the etcdctl requests
	members []string // hosts of all members, including the new member
	// learner: it joins as a learner and is promoted when it has caught up.
	learner bool
	from    harness.Source
	flags   []string // additional flag overrides
}

// steps add the member, start it, and wait until it is listed as started.
func (j join) steps() []harness.Step {
	on := harness.Hosts(j.through)
	tool := `{{etcdctl "` + j.through + `"}} `
	id := "ID of " + j.host
	learner := ""
	if j.learner {
		learner = " --learner"
	}
	steps := []harness.Step{
		{Name: "add " + j.host + " to the members", From: j.from, On: on, Await: true,
			Do:     harness.Script(tool + `member add ` + j.host + learner + ` --peer-urls={{peer "` + j.host + `"}}`),
			Learns: []harness.Fact{{Name: id, Pattern: `Member +([0-9a-f]+) added`}},
			Why:    "retried, because etcd rejects the change until all members have been connected for 5 s"},
		{Name: "start etcd on " + j.host, From: j.from, On: harness.Hosts(j.host),
			Do: startWith(j.host, append([]string{"initial-cluster=" + clusterOf(j.members), "initial-cluster-state=existing"}, j.flags...)...)},
		{Name: "verify that " + j.host + " has joined", From: j.from, On: on, Await: true, Do: listed(j.through, j.host)},
	}
	if j.learner {
		steps = append(steps, promote(j.host, id, tool, on))
	}
	return steps
}

// listed succeeds when the etcd of one host lists each of the others as started.
func listed(through string, hosts ...string) harness.Script {
	var text strings.Builder
	text.WriteString(`list=$({{etcdctl "` + through + `"}} member list) && echo "$list"`)
	for _, h := range hosts {
		text.WriteString(` &&
case "$list" in *", started, ` + h + `, "*) ;; *) echo "` + h + ` has not joined yet"; exit 1 ;; esac`)
	}
	return harness.Script(text.String())
}

// healthy succeeds when every host's etcd is healthy.
func healthy(hosts ...string) harness.Script {
	return harness.Script(`{{etcdctl ` + quoted(hosts) + `}} endpoint health`)
}

// onlyMember is the --initial-cluster value for a single-member cluster on the step's host.
const onlyMember = "{{name}}={{peer name}}"

// restoreSnapshot restores a snapshot on the host it runs on, as a member of this initial cluster.
func restoreSnapshot(snapshot, initial, token string, more ...string) harness.Script {
	return harness.Script(`etcdutl snapshot restore ` + snapshot + ` --data-dir ` + harness.DataDir + ` \
  --name {{name}} --initial-advertise-peer-urls {{peer name}} \
  ` + strings.Join(append([]string{"--initial-cluster " + initial + " --initial-cluster-token " + token}, more...), " "))
}

// stopAndWipe stops etcd on hosts and removes its data.
func stopAndWipe(who harness.Selector, from harness.Source, as string) []harness.Step {
	return []harness.Step{
		{Name: "stop etcd on the remaining hosts", From: from, On: who, AtOnce: true, Do: stopEtcd,
			Why: "simulates " + as + ", which stops the running members"},
		{Name: "wait until etcd has stopped", On: who, Await: true, Do: etcdIsStopped,
			Why: "the data directory is wiped next"},
		{Name: "wipe the old cluster's data", From: from, On: who, AtOnce: true, Do: wipeData,
			Why: "simulates " + as + ", which frees the disk"},
	}
}
