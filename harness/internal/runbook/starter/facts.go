package starter

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// fact is a variable of the generated script that has a value for each host.
type fact struct {
	name string
	of   func(member) string
}

// facts returns the facts in the order of their declaration. A fact is computed only if the script uses it.
func (s *site) facts() []fact {
	auth := s.cluster.Auth
	return []fact{
		{"ssh_host", func(m member) string { return m.sshHost }},
		{"name", func(m member) string { return m.Name }},
		{"peer_url", func(m member) string { return m.PeerURL }},
		{"client_url", func(m member) string { return m.ClientURL }},
		{"client_port", func(m member) string { return strconv.Itoa(m.Container.Unpublished) }},
		{"ca_file", func(m member) string { return m.client(auth).CA }},
		{"cert_file", func(m member) string { return m.client(auth).ClientCert }},
		{"key_file", func(m member) string { return m.client(auth).ClientKey }},
		{"data_dir", func(m member) string { return m.DataDir }},
		{"wal_dir", member.walDir},
		{"mount_points", func(m member) string { return strings.Join(m.mountPoints(), " ") }},
		{"user", func(m member) string { return m.User }},
		{"owner", member.owner},
		{"unit", func(m member) string { return m.Unit }},
		{"dependent_units", func(m member) string { return strings.Join(m.dependents(), " ") }},
		{"manifest", func(m member) string { return m.Manifest }},
		{"image", func(m member) string { return m.Image }},
		{"container", func(m member) string { return m.Container.Name }},
		{"create_container", func(m member) string { return m.Container.Start }},
		{"compose", member.composeCommand},
		{"project", func(m member) string { return m.Container.Compose.Project }},
		{"service", func(m member) string { return m.Container.Compose.Service }},
		{"volume", member.volume},
		{"search_path", member.searchPath},
		{s.Tool, func(m member) string { return m.toolPath(s.Tool) }},
		{"join_file", func(m member) string { return m.join.file }},
		{"join_edit", func(m member) string { return m.join.rules.String() }},
	}
}

// declareCluster returns the assignments of the variables that do not depend on a host.
func (s *site) declareCluster() []string {
	var hosts, files []string
	for _, m := range s.members {
		hosts = append(hosts, quote(m.Hostname))
		for _, f := range m.sources() {
			files = append(files, quote(pathOnNode(f)))
		}
		if m.Unit != "" {
			files = append(files, quote("/etc/systemd/system/"+m.Unit+".d"))
		}
	}
	slices.Sort(files)

	lines := []string{
		array("hosts", hosts),
		array("config_files", slices.Compact(files)),
		"ssh_user=" + alwaysQuote(s.cluster.SSHUser),
		fmt.Sprint("ssh_port=", s.cluster.SSHPort),
	}
	if s.SearchesImages {
		lines = append(lines, "etcd_version="+s.version().series())
	}
	return lines
}

// declare returns the assignment of a fact: a plain variable if all hosts have the same value, or else an associative array.
func (s *site) declare(f fact) (assignment string, isPlain bool) {
	first := f.of(s.members[0])
	if !s.anyMember(func(m member) bool { return f.of(m) != first }) {
		return f.name + "=" + alwaysQuote(first), true
	}
	var entries []string
	for _, m := range s.members {
		entries = append(entries, "["+quote(m.Hostname)+"]="+quote(f.of(m)))
	}
	return array("declare -A "+f.name, entries), false
}
