package starter

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// fact is a variable that has a value for each host. recovery/starter/lib/defaults.bash describes each.
type fact struct {
	name    string
	applies bool // of may be called only if this is true
	of      func(member) string
}

// facts returns the facts in the order of their declaration.
func (s *site) facts() []fact {
	const always = true
	yes := func(member) string { return "yes" }
	createsContainer := s.InDocker && !s.HasUnit && !s.HasCompose

	return []fact{
		{"ssh_host", always, func(m member) string { return m.sshHost }},
		{"ssh_options", always, member.sshOptions},
		{"search_path", s.NeedsPath, member.searchPath},
		{"name", always, func(m member) string { return m.Name }},
		{"peer_url", always, func(m member) string { return m.PeerURL }},
		{"client_url", always, func(m member) string { return m.ClientURL }},
		{"client_port", s.IsUnpublished, func(m member) string { return strconv.Itoa(m.Container.Unpublished) }},

		{"ca_file", s.HasTLS, func(m member) string { return m.OperatorTLS.CA }},
		{"cert_file", s.HasTLS, func(m member) string { return m.OperatorTLS.ClientCert }},
		{"key_file", s.HasTLS, func(m member) string { return m.OperatorTLS.ClientKey }},
		{"peer_cert_file", s.HasPeerTLS, func(m member) string { return m.TLS.PeerCert }},
		{"peer_key_file", s.HasPeerTLS, func(m member) string { return m.TLS.PeerKey }},
		{"tls_files", always, func(m member) string { return strings.Join(m.tlsFiles(), ":") }},

		{"data_dir", always, func(m member) string { return m.DataDir }},
		{"wal_dir", always, member.walDir},
		{"mount_points", always, func(m member) string { return strings.Join(m.mountPoints(), " ") }},
		{"user", s.KnowsOwner, func(m member) string { return m.User }},
		{"owner", s.KnowsOwner, member.owner},

		{"supervisor", always, func(member) string { return s.supervisor() }},
		{"unit", s.HasUnit, func(m member) string { return m.Unit }},
		{"dependent_units", s.HasUnit, func(m member) string { return strings.Join(m.dependents(), " ") }},
		{"manifest", s.InPod, func(m member) string { return m.Manifest }},
		{"image", s.InDocker, func(m member) string { return m.Image }},
		{"container", s.FindsContainer && !s.HasCompose, func(m member) string { return m.Container.Name }},
		{"create_container", createsContainer, func(m member) string { return m.Container.Start }},
		{"container_file", createsContainer, func(m member) string { return m.Container.Source }},
		{"compose", s.HasCompose, member.composeCommand},
		{"project", s.FindsContainer && s.HasCompose, func(m member) string { return m.Container.Compose.Project }},
		{"service", s.FindsContainer && s.HasCompose, func(m member) string { return m.Container.Compose.Service }},
		{"volume", s.HasVolume, member.volume},

		{"etcd", s.HasUnit && !s.InDocker, func(m member) string { return m.Program }},
		{etcdctl, !s.InDocker, func(m member) string { return m.toolPath(etcdctl) }},
		{etcdutl, !s.InDocker, func(m member) string { return m.toolPath(etcdutl) }},
		{"snapshot_tool", always, func(member) string { return s.SnapshotTool }},

		{"names_peer_url", s.NamesPeerURL, yes},
		{"last_setting_wins", s.LastSettingWins, yes},
		{"state_file", always, func(m member) string { return m.join.state.file }},
		{"state_edit", always, func(m member) string { return m.join.state.rules.String() }},
		{"members_file", always, func(m member) string { return m.join.members.file }},
		{"members_edit", always, func(m member) string { return m.join.members.rules.String() }},
	}
}

// block returns the generated part of facts.bash.
func (s *site) block() string {
	lines := slices.Concat(s.declareCluster(), s.declareBackups(), s.declarePatroni())
	for _, f := range s.facts() {
		if f.applies && slices.ContainsFunc(s.hostsWith(f), func(m member) bool { return f.of(m) != "" }) {
			lines = append(lines, s.declare(f))
		}
	}

	var warnings []string
	for _, warning := range s.Warnings {
		warnings = append(warnings, doubleQuote(wrap(warning)))
	}
	if len(warnings) > 0 {
		lines = append(lines, array("warnings", warnings))
	}
	return blockOf(strings.Join(lines, "\n") + "\n")
}

// declareCluster returns the assignments of the variables that do not depend on a host.
func (s *site) declareCluster() []string {
	var hosts, files []string
	for _, m := range s.members {
		hosts = append(hosts, words.ScriptWord(m.Hostname))
		for _, f := range m.sources() {
			files = append(files, words.ScriptWord(pathOnNode(f)))
		}
	}
	slices.Sort(files)

	lines := []string{
		array("hosts", hosts),
		array("config_files", slices.Compact(files)),
		"etcd_version=" + s.version().series(),
	}
	switch auth := s.cluster.Auth; {
	case auth == nil:
		return lines
	case auth.ByCertificate:
		return append(lines, "auth='certificate'")
	}
	if users := s.clientUsers(); len(users) > 0 {
		lines = append(lines, "etcd_users="+words.SingleQuote(words.And(users)))
	}
	if s.cluster.Auth.IsAssumed {
		lines = append(lines, "auth_is_assumed=yes")
	}
	return append(lines, "auth='password'")
}

// clientUsers returns etcd's users, except root and those of Patroni, which the scripts restart.
func (s *site) clientUsers() []string {
	users := maps.Clone(s.cluster.Auth.Passwords)
	delete(users, "root")
	for _, node := range s.patroniNodes() {
		delete(users, node.EtcdUser)
	}
	return slices.Sorted(maps.Keys(users))
}

func (s *site) declareBackups() (lines []string) {
	c := s.cluster
	if c.Job != nil {
		lines = append(lines, "has_backup_job='yes'")
	}
	if slices.ContainsFunc(c.BackupLocations(), func(place string) bool { return strings.HasPrefix(place, "s3://") }) {
		lines = append(lines, "backups_in_s3='yes'")
	}
	if c.HasStarterJob() {
		lines = append(lines, "backups_use_age='yes'")
	}
	if c.S3 != nil && len(c.S3.Endpoints) > 0 {
		lines = append(lines, "s3_endpoint="+words.SingleQuote(c.S3.Endpoints[0]))
	}
	return lines
}

// identity lists the facts that are always arrays, because a script may add a host with other values.
var identity = []string{"ssh_host", "name", "peer_url", "client_url"}

// hostsWith returns the hosts for which a fact has a value. Of Patroni's own hosts, a script knows only how to log in.
func (s *site) hostsWith(f fact) []member {
	if slices.Contains([]string{"ssh_host", "ssh_options", "search_path"}, f.name) {
		return slices.Concat(s.members, s.patroniHosts())
	}
	return s.members
}

// declare returns the assignment of a fact: a plain variable if all hosts have the same value, or else an associative array.
func (s *site) declare(f fact) string {
	first := f.of(s.members[0])
	differs := slices.ContainsFunc(s.hostsWith(f), func(m member) bool { return f.of(m) != first })
	if !differs && !slices.Contains(identity, f.name) {
		return f.name + "=" + words.SingleQuote(first) // ShellCheck mistakes a bare word such as admin for a command
	}
	var entries []string
	for _, m := range s.hostsWith(f) {
		key := words.ScriptWord(m.Hostname)
		if strings.Contains(key, ".") { // the dry run's parser reads a bare key as arithmetic
			key = words.SingleQuote(m.Hostname)
		}
		entries = append(entries, "["+key+"]="+words.ScriptWord(f.of(m)))
	}
	return array("declare -A "+f.name, entries)
}
