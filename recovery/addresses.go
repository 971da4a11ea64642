package recovery

import (
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// MajorityFailure is the section of etcd's guide that covers a change of all addresses.
var MajorityFailure = reconfiguration("restart cluster from majority failure")

// NewAddresses brings back a cluster whose hosts all have new addresses. It forces one member to be the only one, updates
// its peer URL, and adds the others with empty disks.
type NewAddresses struct {
	// Newest is the host from whose data the cluster is rebuilt. The default is the last host.
	Newest string
}

// newURLs are the flags that have the address of the host that a step runs on.
var newURLs = []string{
	"listen-peer-urls={{peer name}}", "initial-advertise-peer-urls={{peer name}}",
	"listen-client-urls={{client name}}", "advertise-client-urls={{client name}}",
}

// Steps returns the steps for any number of members.
func (p NewAddresses) Steps(hosts []string) ([]harness.Step, error) {
	if p.Newest == "" && len(hosts) > 0 {
		p.Newest = hosts[len(hosts)-1]
	}
	if !slices.Contains(hosts, p.Newest) {
		return nil, errors.New("the host with the newest data is not in the cluster")
	}
	var aside []harness.Step
	if len(hosts) > 1 {
		aside = []harness.Step{{Name: "move the data of the other hosts aside", On: harness.AllBut(p.Newest), AtOnce: true, Do: moveDataAside,
			Why: "a new member must start with an empty data directory"}}
	}
	return slices.Concat([]harness.Step{
		{Name: "fetch the bundle of certificates to every host", On: harness.Everyone, AtOnce: true, Do: harness.FetchBundle{To: bundlePath},
			Why: "the bundle contains the cluster's CA key"},
	}, stop(harness.Everyone, "every host", MajorityFailure), p.compareRevisions(), []harness.Step{
		{Name: "make certificates for the new addresses", On: harness.Everyone, AtOnce: true, Do: harness.Certify{Bundle: bundlePath},
			Why: "peers and clients reject a certificate that lacks the member's address"},
	}, p.force(), aside, growFrom(p.Newest, hosts, reconfiguration("add a new member"), newURLs...), []harness.Step{
		allHealthy(hosts, MajorityFailure),
		{Name: "point clients at the new addresses", Do: harness.Announce{Hosts: hosts}, Why: "clients know only the old addresses"},
	}), nil
}

// compareRevisions fails if another host has newer data.
func (p NewAddresses) compareRevisions() []harness.Step {
	const status = "etcdutl snapshot status " + harness.DataDir + "/member/snap/db --write-out=json"
	return []harness.Step{
		{Name: "read the revision on " + p.Newest, On: harness.Hosts(p.Newest), Do: harness.Script(status),
			Learns: []harness.Fact{{Name: "newest revision", Pattern: `"revision":(\d+)`}},
			Why:    "after a clean stop, the database has every write that the member applied"},
		{Name: "verify that no host has a newer revision", On: harness.Everyone, AtOnce: true,
			Do: harness.Script(`status=$(` + status + `) && echo "$status" && revision=${status#*'"revision":'} &&
if test "${revision%%,*}" -gt {{known "newest revision"}}; then echo "this host has newer data"; exit 1; fi`),
			Why: "the guide does not say which member to rebuild from, and using a stale member would lose writes"},
	}
}

// force makes the newest member the only one, at its new address.
func (p NewAddresses) force() []harness.Step {
	host := p.Newest
	on := harness.Hosts(p.Newest)
	update := reconfiguration("update advertise peer URLs")
	flags := append(slices.Clone(newURLs), "initial-cluster="+onlyMember)
	return slices.Concat([]harness.Step{
		{Name: "force a new cluster on " + host, From: MajorityFailure, On: on, Replaces: true,
			Do: startWith(host, append(flags, "force-new-cluster=true")...)},
		{Name: "wait until " + host + " serves", From: MajorityFailure, On: on, Await: true, Do: healthy(host)},
		findMember(host, "ID of "+host, on, update),
		{Name: "update the peer URL of " + host, From: update, On: on,
			Do: harness.Script(`{{etcdctl name}} member update {{known "ID of ` + host + `"}} --peer-urls={{peer name}}`)},
	}, stop(on, host, update), []harness.Step{
		{Name: "start etcd on " + host + " without the flag", From: update, On: on, Do: startWith(host, flags...)},
		{Name: "wait until " + host + " serves again", From: update, On: on, Await: true, Do: healthy(host)},
	})
}
