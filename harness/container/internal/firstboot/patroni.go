package firstboot

import (
	"cmp"
	_ "embed" // for the scripts
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed patroni.sh
var patroniScript string

//go:embed firedrill-patroni.sh
var patroniCommand string

// patroniLibrary has a file for each cluster, which patroniCommand reads. With ".bin", it leads to PostgreSQL's programs.
const patroniLibrary = "/usr/local/lib/" + layout.PatroniCommand

// patroni returns the files and the commands that give a host a test database, if the cluster has system.patroni.
func patroni(m layout.Member, machines []layout.Member) (files []layout.File, script string, err error) {
	if !slices.ContainsFunc(machines, hasTestDatabase) {
		return nil, "", nil
	}
	var nodes []layout.PatroniNode
	for _, other := range machines {
		if hasTestDatabase(other) {
			nodes = append(nodes, other.PatroniNodes()...)
		}
	}

	files = []layout.File{{Path: path.Join(layout.ToolDir, layout.PatroniCommand), Mode: 0o755, Content: []byte(patroniCommand)}}
	script = patroniScript + call("link_postgres", patroniLibrary+".bin")
	for _, cluster := range layout.GroupPatronis(nodes) {
		files = append(files, layout.File{Path: patroniLibrary + cluster.Prefix + ".sh", Mode: 0o644, Content: patroniFacts(cluster, machines)})
		for _, p := range cluster.Nodes {
			if p.Host != m.Host {
				continue
			}
			settings, err := testSettingsFiles(p, machines)
			if err != nil {
				return nil, "", fmt.Errorf("write the settings of %s on %s: %w", p.Unit, m.Hostname, err)
			}
			files = append(files, settings...)
			script += preparePatroni(p, m)
		}
	}
	return files, script, nil
}

func hasTestDatabase(m layout.Member) bool { return m.System.Patroni != "" }

// preparePatroni returns the commands that create what a node's unit needs besides its files.
func preparePatroni(p layout.PatroniNode, m layout.Member) string {
	script := call("prepare_database", p.RunsAs, p.DataDir())
	if path.IsAbs(p.Program) {
		script += call("link_program", p.Program, "/usr/bin/patroni")
		script += call("link_program", path.Join(path.Dir(p.Program), "patronictl"), "/usr/bin/patronictl")
	}
	for _, s := range m.Services {
		if s.Unit == p.Unit && path.IsAbs(s.Program) && strings.HasPrefix(path.Base(s.Program), "python") {
			script += call("link_program", s.Program, "/usr/bin/python3")
		}
	}
	return script + call("mkdir -p", p.WorkingDir)
}

// protectPatroniSettings returns the commands that leave Patroni's settings and environment files to its user. They follow the
// creation of the users.
func protectPatroniSettings(m layout.Member) (script string) {
	for _, p := range m.PatroniNodes() {
		for _, name := range slices.Concat(p.SettingsFiles, p.EnvironmentFiles) {
			if users := m.PatroniReaders(name); len(users) == 1 {
				script += call("make_private", users[0], name)
			}
		}
	}
	return script
}

// patroniFacts returns the variables that patroniCommand needs for a cluster.
func patroniFacts(cluster layout.Patroni, machines []layout.Member) []byte {
	var names, hosts, ports, servers []string
	sharesHosts := false
	for _, p := range cluster.Nodes {
		if slices.Contains(names, p.Name) {
			continue // a new machine, which does not exist before the disaster
		}
		_, port := p.Address("postgresql")
		_, apiPort := p.Address("restapi")
		names = append(names, p.Name)
		hosts = append(hosts, p.Hostname)
		ports = append(ports, port)
		servers = append(servers, p.Hostname+":"+port+":"+apiPort)
		sharesHosts = sharesHosts || slices.ContainsFunc(machines, func(m layout.Member) bool { return m.Host == p.Host && m.Name != "" })
	}

	settings := cluster.Nodes[0].Settings
	synchronous, err := strconv.Atoi(settings["bootstrap.dcs.synchronous_node_count"])
	if err != nil {
		synchronous = 1
	}
	needsEveryReplica := settings.IsOn("bootstrap.dcs.synchronous_mode_strict") && synchronous >= len(names)-1
	return fmt.Appendf(nil, "PGUSER=%s PGHOST=%s PGPORT=%s\nservers=%s shares_hosts=%t needs_replica=%t\n",
		words.SingleQuote(cmp.Or(settings["postgresql.authentication.superuser.username"], cluster.Nodes[0].RunsAs)),
		words.SingleQuote(strings.Join(hosts, ",")), words.SingleQuote(strings.Join(ports, ",")),
		words.SingleQuote(strings.Join(servers, " ")), sharesHosts, needsEveryReplica)
}

// isInDatabase reports whether a file is in the data directory of a Patroni, which must be empty at the first start.
func isInDatabase(f layout.File, nodes []layout.PatroniNode) bool {
	return slices.ContainsFunc(nodes, func(p layout.PatroniNode) bool { return f.Path == p.DynamicSettingsFile() })
}
