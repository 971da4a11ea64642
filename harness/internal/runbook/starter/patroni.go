package starter

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// removePatroni removes the part of the library that only clusters with Patroni get.
func (s sources) removePatroni() {
	for name := range s {
		if file := path.Base(name); strings.HasPrefix(file, "patroni") {
			delete(s, name)
			s[loaderFile] = strings.Replace(s[loaderFile], `source "$library/`+file+"\"\n", "", 1)
		}
	}
}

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
	lines := []string{
		array("patroni_nodes", keys),
		declare("patroni_host", func(node layout.PatroniNode) string { return node.Hostname }),
		declare("patroni_unit", func(node layout.PatroniNode) string { return node.Unit }),
		declare("patroni_data_dir", layout.PatroniNode.DataDir),
		declare("patroni_list", listCommand),
	}
	if slices.ContainsFunc(nodes, func(node layout.PatroniNode) bool { return node.Image != "" }) {
		lines = append(lines, declare("patroni_python", pythonCommand))
	}
	return lines
}

// pythonCommand returns the command that runs the Python of a node's image, also while Patroni is stopped. Without an image it
// returns "", and the scripts search the host.
func pythonCommand(node layout.PatroniNode) string {
	if node.Image == "" {
		return ""
	}
	command := []string{node.Engine, "run", "--rm", "--interactive", "--network", "none", "--pull", "never", "--entrypoint"}
	if !path.IsAbs(node.Program) {
		return scriptLine(append(command, "python3", node.Image))
	}
	searchPath := "PATH=" + path.Dir(node.Program) + ":/usr/local/bin:/usr/bin" // the first may be a virtualenv
	return scriptLine(append(command, "env", node.Image, searchPath, "python3"))
}

// listCommand returns the command with which root lists a node's cluster, as the node's user and with its settings.
// patronictl would wait for etcd without a limit.
func listCommand(node layout.PatroniNode) string {
	dir, program := path.Split(node.Program)
	user := node.RunsAs
	if node.Image != "" { // the host need not have the container's user
		user = node.User
	}
	command := []string{"runuser", "-u", user, "--", "timeout", "30", dir + strings.Replace(program, "patroni", "patronictl", 1)}
	if node.SettingsPath != "" {
		command = append(command, "-c", node.SettingsPath)
	}
	return scriptLine(append(command, "list"))
}

func scriptLine(command []string) string {
	var quoted []string
	for _, word := range command {
		quoted = append(quoted, words.ScriptWord(word))
	}
	return strings.Join(quoted, " ")
}
