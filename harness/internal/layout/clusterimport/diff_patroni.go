package clusterimport

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	patroniKey = "system.patroni"
	// These facts are only in the baseline. They tell a new Patroni from one that the user has removed from the directory.
	patroniUnitsKey    = "patroni-units"
	patroniPrefixesKey = "patroni-prefixes"
)

// patroniFacts omits the version if the directory's host has no test database, because the user has then installed Patroni.
func (n *node) patroniFacts() map[string]observed {
	if len(n.patronis) == 0 {
		return nil
	}
	facts := map[string]observed{patroniUnitsKey: {items: items(n.patroniUnits()...)}, patroniPrefixesKey: {items: sortedKeys(n.patroniMembers)}}
	facts[readableKey] = observed{n.readableFiles, n.readableFiles}
	if n.patroniVersion != "" && (n.copied.Member.Hostname == "" || n.copied.Member.System.Patroni != "") {
		facts[patroniKey] = scalar(n.patroniVersion)
	}
	return facts
}

// declarations are the keys of cluster.yaml that an update extends for Patroni.
type declarations struct {
	Hosts        map[string]struct{ Units []string }
	Applications map[string]application
}

// comparePatronis compares the units and the clusters of Patroni with cluster.yaml. compareFiles compares their settings.
func (c *comparison) comparePatronis(clusters []layout.Patroni) {
	var declared declarations
	_ = yaml.Unmarshal(c.dir.Settings.Content, &declared) // ReadDirectory has validated the file
	for _, n := range c.nodes {
		c.comparePatroniUnits(n, declared.Hosts[n.hostname].Units)
	}
	if len(c.failures) > 0 {
		return // an unread node may have any Patroni
	}

	for _, name := range sortedKeys(declared.Applications) {
		app := declared.Applications[name]
		exists := slices.ContainsFunc(clusters, func(cluster layout.Patroni) bool { return cluster.Prefix+"/" == app.Prefix })
		if !exists && strings.HasPrefix(app.Check, layout.PatroniCommand+" ") &&
			c.decide(byNode, Finding{Text: "no Patroni has the prefix of the application " + name}) == takeNode {
			c.update.set("", "applications", name)
			delete(declared.Applications, name)
		}
	}
	names := sortedKeys(declared.Applications)
	for _, cluster := range clusters {
		if missing, _ := missingPatroniNodes(cluster, c.nodes); len(missing) > 0 {
			c.differ(Finding{Text: "the nodes of Patroni's cluster " + cluster.Prefix + " also include " + words.And(missing)},
				"to copy a new node, name it: add `--update [USER@]HOST`")
		}
		if !c.hasApplication(cluster, declared) && c.decide(byNode, Finding{Text: "Patroni's cluster " + cluster.Prefix + " was added"}) == takeNode {
			name := applicationName(cluster, names)
			names = append(names, name)
			c.update.set(applicationOf(cluster, c.nodes), "applications", name)
		}
	}
}

// hasApplication reports whether a cluster is declared, or the user has removed it or has set it up without a test database.
func (c *comparison) hasApplication(cluster layout.Patroni, declared declarations) bool {
	for _, app := range declared.Applications {
		if strings.HasPrefix(cluster.Prefix+"/", app.Prefix) {
			return true
		}
	}
	return slices.ContainsFunc(cluster.Nodes, func(p layout.PatroniNode) bool {
		copied := c.nodeNamed(p.Hostname).copied.Member
		isUsers := copied.System.Patroni == "" && len(copied.PatroniNodes()) > 0
		return isUsers || slices.Contains(c.base.Hosts[p.Hostname].Facts[patroniPrefixesKey], cluster.Prefix)
	})
}

// comparePatroniUnits compares one node. listed is its key units.
func (c *comparison) comparePatroniUnits(n *node, listed []string) {
	if n.copied.Member.Hostname == "" { // addHost has declared its units
		if len(n.patronis) > 0 && n.patroniVersion == "" && c.options.Update {
			c.update.set(n.system.Patroni, "hosts", n.hostname, "system", "patroni")
		}
		return
	}

	var copied []string
	for _, p := range n.copied.Member.PatroniNodes() {
		unit := strings.TrimSuffix(p.Unit, ".service")
		copied = append(copied, unit)
		if p.Unsupported == "" && !slices.Contains(n.patroniUnits(), unit) {
			c.differ(Finding{Host: n.hostname, Text: p.Unit + " no longer runs a Patroni that uses this etcd"},
				"remove a former Patroni's files from the directory, and its unit from `units` in "+settingsFile)
		}
	}

	before := c.base.Hosts[n.hostname].Facts[patroniUnitsKey]
	added := without(without(n.patroniUnits(), copied), before)
	if len(added) > 0 && c.decide(byNode, Finding{Host: n.hostname, Text: "Patroni was added, started by " + words.And(added)}) == takeNode {
		c.update.set(append(listed, added...), "hosts", n.hostname, "units")
		if n.copied.Member.System.Patroni == "" {
			c.update.set(n.system.Patroni, "hosts", n.hostname, "system", "patroni")
		}
	}
}
