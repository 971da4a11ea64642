package clusterimport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// application is an entry of applications in cluster.yaml.
type application struct {
	Prefix, Host, Check, Write, List string
	BeforeStrike                     string `yaml:"before-strike,omitempty"`
}

// applicationName returns a name for a cluster that is valid and not taken, its scope if possible.
func applicationName(cluster layout.Patroni, taken []string) string {
	name := cluster.Scope
	for i := 1; !layout.IsUserName(name) || slices.Contains(taken, name); i++ {
		name = fmt.Sprint("patroni-", i)
	}
	return name
}

// applicationOf declares a cluster. Its commands run on a host without etcd if there is one, because no disaster destroys it.
func applicationOf(cluster layout.Patroni, nodes []*node) application {
	command := func(name string) string {
		return layout.PatroniCommand + " " + name + " " + words.ScriptWord(cluster.Prefix)
	}
	app := application{Prefix: cluster.Prefix + "/", Check: command("check"), Write: command("write") + ` "$1"`, List: command("list")}

	var hosts []string
	candidates := 0
	for _, p := range cluster.Nodes {
		hosts = append(hosts, p.Hostname)
		if !p.Settings.IsOn("tags.nofailover") && p.Settings["tags.failover_priority"] != "0" {
			candidates++
		}
	}
	if candidates > 1 {
		app.BeforeStrike = command("switch-over")
	}

	var own, other string
	for _, n := range nodes {
		if !n.hasEtcd() && slices.Contains(hosts, n.hostname) {
			own = cmp.Or(own, n.hostname)
		} else if !n.hasEtcd() {
			other = cmp.Or(other, n.hostname)
		}
	}
	app.Host = cmp.Or(own, other, hosts[len(hosts)/2])
	return app
}

// missingPatroniNodes returns the nodes that a cluster lists and that were not read. isListed is false if no API has listed any.
func missingPatroniNodes(cluster layout.Patroni, nodes []*node) (missing []string, isListed bool) {
	var listed, read []string
	for _, n := range nodes {
		listed = append(listed, n.patroniMembers[cluster.Prefix]...)
	}
	for _, p := range cluster.Nodes {
		read = append(read, p.Name)
	}
	return without(slices.Compact(items(listed...)), read), len(listed) > 0
}

// requireAllPatroniNodes returns an error if a cluster lists a node that was not imported.
func requireAllPatroniNodes(clusters []layout.Patroni, nodes []*node) error {
	for _, cluster := range clusters {
		if missing, _ := missingPatroniNodes(cluster, nodes); len(missing) > 0 {
			return hint.Add(fmt.Errorf("the nodes of Patroni's cluster %s also include %s, so nothing was written", cluster.Prefix, words.And(missing)),
				"specify the host of every node, because a recovery that misses the newest one loses transactions")
		}
	}
	return nil
}

// describePatronis returns a part of the import's output.
func describePatronis(clusters []layout.Patroni, nodes []*node) (text string) {
	for _, cluster := range clusters {
		text += fmt.Sprintf("Patroni's cluster %s is declared as an application. Drills write rows to it, and count those that a recovery loses.\n", cluster.Prefix)
		if applicationOf(cluster, nodes).BeforeStrike != "" {
			text += "After the last backup, they move the primary and let the former one fall behind.\n"
		}
		if missing, isListed := missingPatroniNodes(cluster, nodes); !isListed {
			text += "Patroni did not list its nodes, so check that you specified every node's host.\n"
		} else if len(missing) > 0 {
			text += "WARNING: its nodes also include " + words.And(missing) + ". Import again with all hosts, or a recovery can lose transactions.\n"
		}
	}
	return text
}
