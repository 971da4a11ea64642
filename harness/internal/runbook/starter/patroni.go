package starter

import (
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// patroniFile is the part of the library that only clusters with Patroni get.
const patroniFile = "patroni.bash"

func (s *site) patroniNodes() (nodes []layout.PatroniNode) {
	for _, p := range s.cluster.Patronis() {
		nodes = append(nodes, p.Nodes...)
	}
	return nodes
}

// patroniHosts returns the hosts that run Patroni, and no etcd.
func (s *site) patroniHosts() (hosts []member) {
	for _, m := range s.cluster.Others {
		if runsPatroni(m) {
			hosts = append(hosts, newMember(m))
		}
	}
	return hosts
}

func runsPatroni(m layout.Member) bool { return len(layout.GroupPatronis(m.PatroniNodes())) > 0 }

// declarePatroni returns the assignments of the variables that have a value for each node of Patroni.
func (s *site) declarePatroni() []string {
	nodes := s.patroniNodes()
	if len(nodes) == 0 {
		return nil
	}
	var keys []string
	for _, node := range nodes {
		keys = append(keys, words.SingleQuote(node.Prefix+"/members/"+node.Name))
	}
	declare := func(name string, of func(layout.PatroniNode) string) string {
		var entries []string
		for i, node := range nodes {
			entries = append(entries, "["+keys[i]+"]="+words.ScriptWord(of(node)))
		}
		return array("declare -A "+name, entries)
	}
	return []string{
		array("patroni_nodes", keys),
		declare("patroni_host", func(node layout.PatroniNode) string { return node.Hostname }),
		declare("patroni_unit", func(node layout.PatroniNode) string { return node.Unit }),
		declare("patroni_data_dir", layout.PatroniNode.DataDir),
		declare("patroni_list", listCommand),
	}
}

// listCommand returns the command with which root lists a node's cluster, as the node's user and with its settings.
// patronictl would wait for etcd without a limit.
func listCommand(node layout.PatroniNode) string {
	dir, program := path.Split(node.Program)
	command := []string{"runuser", "-u", node.User, "--", "timeout", "30", dir + strings.Replace(program, "patroni", "patronictl", 1)}
	if node.SettingsPath != "" {
		command = append(command, "-c", node.SettingsPath)
	}
	for i, word := range command {
		command[i] = words.ScriptWord(word)
	}
	return strings.Join(append(command, "list"), " ")
}
