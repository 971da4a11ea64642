package starter

import (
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
		{"ssh_options", member.sshOptions},
		{"name", func(m member) string { return m.Name }},
		{"peer_url", func(m member) string { return m.PeerURL }},
		{"client_url", func(m member) string { return m.ClientURL }},
		{"client_port", func(m member) string { return strconv.Itoa(m.Container.Unpublished) }},
		{"ca_file", func(m member) string { return m.client(auth).CA }},
		{"cert_file", func(m member) string { return m.client(auth).ClientCert }},
		{"key_file", func(m member) string { return m.client(auth).ClientKey }},
		{"peer_cert_file", func(m member) string { return m.TLS.PeerCert }},
		{"peer_key_file", func(m member) string { return m.TLS.PeerKey }},
		{"tls_files", func(m member) string { return strings.Join(m.tlsFiles(auth), ":") }},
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
		{"container_file", func(m member) string { return m.Container.Source }},
		{"compose", member.composeCommand},
		{"project", func(m member) string { return m.Container.Compose.Project }},
		{"service", func(m member) string { return m.Container.Compose.Service }},
		{"volume", member.volume},
		{"search_path", member.searchPath},
		{"etcd", func(m member) string { return m.Program }},
		{etcdctl, func(m member) string { return m.toolPath(etcdctl) }},
		{etcdutl, func(m member) string { return m.toolPath(etcdutl) }},
		{"state_file", func(m member) string { return m.join.state.file }},
		{"state_edit", func(m member) string { return m.join.state.rules.String() }},
		{"members_file", func(m member) string { return m.join.members.file }},
		{"members_edit", func(m member) string { return m.join.members.rules.String() }},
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
	}
	slices.Sort(files)

	return []string{
		array("hosts", hosts),
		array("config_files", slices.Compact(files)),
		"etcd_version=" + s.version().series(),
	}
}

// identity lists the facts that are always arrays, because a script may add a host with other values.
var identity = []string{"ssh_host", "name", "peer_url", "client_url"}

// declare returns the assignment of a fact: a plain variable if all hosts have the same value, or else an associative array.
func (s *site) declare(f fact) (assignment string, isPlain bool) {
	first := f.of(s.members[0])
	differs := s.anyMember(func(m member) bool { return f.of(m) != first })
	if !differs && !slices.Contains(identity, f.name) {
		return f.name + "=" + alwaysQuote(first), true
	}
	var entries []string
	for _, m := range s.members {
		key := quote(m.Hostname)
		if strings.Contains(key, ".") { // the dry run's parser reads a bare key as arithmetic
			key = alwaysQuote(m.Hostname)
		}
		entries = append(entries, "["+key+"]="+quote(f.of(m)))
	}
	return array("declare -A "+f.name, entries), false
}
