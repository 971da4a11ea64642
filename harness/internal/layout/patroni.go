package layout

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const (
	// DebianPatroni is the version in Debian 12.
	DebianPatroni = "3.0.2"
	// PatroniCommand writes to the test database and checks it. Only a drill's hosts have it.
	PatroniCommand = "firedrill-patroni"
)

// IsPatroniVersion reports whether text is a valid system.patroni.
func IsPatroniVersion(text string) bool {
	return text != "" && text[0] != 'v' && version.MatchString(text)
}

// PatroniVersion returns the first system.patroni of the hosts, which share one image, or "".
func (c *Cluster) PatroniVersion() (first string) {
	for _, m := range c.Hosts() {
		first = cmp.Or(first, m.System.Patroni)
	}
	return first
}

// Patroni is a cluster of Patroni that keeps its state in etcd.
type Patroni struct {
	Scope  string
	Prefix string        // /NAMESPACE/SCOPE, without a final slash
	Nodes  []PatroniNode // in the order of the hosts
}

// PatroniNode is a unit that runs Patroni.
type PatroniNode struct {
	Host, Hostname string // as in Member
	Unit           string // such as patroni.service
	Program        string // the path by which the unit starts Patroni
	User           string // runs the unit
	RunsAs         string // runs Patroni; it differs from User if the unit's command changes the user
	WorkingDir     string
	SettingsPath   string // the file or the directory that Patroni gets as its argument; "" if it has only variables
	Engine, Image  string // if the unit's command is "ENGINE run IMAGE ...", as with docker
	// Unsupported completes "Patroni ..." with why the node is in no cluster of Patronis, or is "".
	Unsupported string

	Name          string // the member name
	Scope, Prefix string // as in Patroni

	Endpoints              []string         // etcd's URLs, without a login
	EtcdUser, EtcdPassword string           // "": it does not log in with a password
	TLS                    harness.TLSFiles // CA, ClientCert and ClientKey for etcd

	Settings         PatroniSettings
	SettingsFiles    []string          // the files at SettingsPath, in the order in which Patroni reads them
	EnvironmentFiles []string          // those of the unit that exist
	Variables        map[string]string // the setting of each PATRONI_ variable of the unit
}

// Patronis returns the clusters of Patroni among the hosts' services, by prefix.
func (c *Cluster) Patronis() []Patroni {
	var nodes []PatroniNode
	for _, m := range slices.Concat(c.Members, c.Others) {
		nodes = append(nodes, m.PatroniNodes()...)
	}
	return GroupPatronis(nodes)
}

// GroupPatronis returns the clusters of the supported nodes, by prefix.
func GroupPatronis(nodes []PatroniNode) []Patroni {
	byPrefix := map[string]Patroni{}
	for _, p := range nodes {
		if p.Unsupported == "" {
			byPrefix[p.Prefix] = Patroni{Scope: p.Scope, Prefix: p.Prefix, Nodes: append(byPrefix[p.Prefix].Nodes, p)}
		}
	}
	return slices.SortedFunc(maps.Values(byPrefix), func(a, b Patroni) int { return strings.Compare(a.Prefix, b.Prefix) })
}

// PatroniNodes returns those of the host's Services that run Patroni, supported or not.
func (m Member) PatroniNodes() (nodes []PatroniNode) {
	n := &node{Host: m.Host, Hostname: m.Hostname, cluster: &Cluster{}, files: map[string]File{}}
	for _, f := range m.Files {
		n.files[f.Path] = f
	}
	for _, s := range m.Services {
		if p, found := n.readPatroni(s.Unit); found {
			nodes = append(nodes, p)
		}
	}
	return nodes
}

// AddPatroni collects a unit with Patroni's settings, and reports whether the unit runs Patroni.
func (s *Survey) AddPatroni(unit string) (PatroniNode, bool) {
	s.AddUnit(unit)
	return s.node().readPatroni(unit)
}

// readPatroni reads a unit, and reports whether it runs Patroni. It works on a copy of the node.
func (n *node) readPatroni(unit string) (p PatroniNode, found bool) {
	n = new(*n)
	n.Unit = unit
	s, err := n.readService(unit)
	if packaged, isPackaged := packagedPatroniUnit(unit); err != nil && isPackaged {
		n.files = maps.Clone(n.files)
		n.files[packaged.Path] = packaged
		s, err = n.readService(unit)
	}
	if err != nil {
		return p, false
	}
	for _, key := range []string{"User", "WorkingDirectory", "Environment", "EnvironmentFile", "ExecStart"} {
		for i, a := range s[key] {
			s[key][i].value, _ = n.expandSpecifiers(a.value) // an unknown specifier shows as a missing file
		}
	}
	env, envErr := n.environment(s)
	args, err := commandLine(s.last("ExecStart").value, env)
	if err != nil {
		return p, false
	}

	p = PatroniNode{Host: n.Host, Hostname: n.Hostname, Unit: unit, User: cmp.Or(s.last("User").value, "root")}
	p.Program, p.SettingsPath, p.RunsAs = n.findPatroniCall(args)
	if p.Program == "" {
		return p, false
	}
	if call, isEngine := shellscan.ReadEngineCall(args); isEngine && call.Verb == "run" && !call.Compose && len(call.Operands) > 0 {
		p.Engine, p.Image = args[0], call.Operands[0]
	}
	switch {
	case p.User != "root":
		p.RunsAs = p.User
	case !IsUserName(p.RunsAs) || p.RunsAs == "root": // PostgreSQL refuses root, so the command changes the user in another way
		p.RunsAs = "postgres"
	}
	for _, a := range s["EnvironmentFile"] {
		for _, f := range n.glob(strings.TrimPrefix(a.value, "-")) {
			p.EnvironmentFiles = append(p.EnvironmentFiles, f.Path)
		}
	}
	p.WorkingDir = path.Join("/", strings.TrimLeft(s.last("WorkingDirectory").value, "-~"))
	if p.SettingsPath != "" && !path.IsAbs(p.SettingsPath) {
		p.SettingsPath = path.Join(p.WorkingDir, p.SettingsPath)
	}
	err = envErr
	if err == nil {
		err = p.readSettings(n, env)
	}
	if err != nil {
		problem, _ := hint.Cut(err.Error())
		p.Unsupported = "has settings that cannot be read: " + problem
		return p, true
	}
	p.applySettings()
	return p, true
}

// packagedPatroniUnit returns what matters of a unit in Debian's package, for hosts that get it from their Dockerfile.
func packagedPatroniUnit(unit string) (_ File, found bool) {
	const form = "[Service]\nUser=postgres\nEnvironmentFile=-%s\nExecStart=/usr/bin/patroni /etc/patroni/%s.yml\n"
	text := fmt.Sprintf(form, "/etc/patroni_env.conf", "config")
	if strings.HasPrefix(unit, "patroni@") {
		text = fmt.Sprintf(form, "/etc/patroni/env.conf", "%i")
	} else if unit != "patroni.service" {
		return File{}, false
	}
	return File{Path: "/usr/lib/systemd/system/" + unit, Content: []byte(text)}, true
}

// findPatroniCall returns the program and the argument of Patroni in a command line, or in the shell script that it runs. user is
// the one that a wrapper such as runuser changes to.
func (n *node) findPatroniCall(args []string) (program, settings, user string) {
	calls := shellscan.Of(args)
	if script, found := n.file(etcdstart.FileOf(args)); found && !IsPatroniProgram(script.Path) {
		calls = append(calls, shellscan.Calls(script.text())...)
	}
	for _, call := range calls {
		words := append([]string{call.Path}, call.Args...)
		at := slices.IndexFunc(words, IsPatroniProgram)
		if at < 0 || (at > 0 && !strings.HasPrefix(call.Program, "python")) {
			continue
		}
		if rest := slices.DeleteFunc(words[at+1:], func(word string) bool { return strings.HasPrefix(word, "-") }); len(rest) > 0 {
			settings = path.Clean(rest[0])
		}
		program = words[at]
		user = call.User
	}
	return program, settings, user
}

// IsPatroniProgram reports whether a path has the name of Patroni's program.
func IsPatroniProgram(name string) bool {
	return strings.TrimSuffix(path.Base(name), ".py") == "patroni"
}

// patroniStores are the sections that select a store. Patroni takes the first that it finds: see get_dcs in its dcs/__init__.py.
var patroniStores = []string{"consul", "etcd", "etcd3", "exhibitor", "kubernetes", "raft", "zookeeper"}

// applySettings sets the fields that come from Settings.
func (p *PatroniNode) applySettings() {
	s := p.Settings
	p.Name = s["name"]
	p.Scope = s["scope"]
	namespace, isSet := s["namespace"]
	if !isSet {
		namespace = "service"
	}
	p.Prefix = path.Join("/", namespace, p.Scope)
	p.EtcdUser = s["etcd3.username"]
	p.EtcdPassword = s["etcd3.password"]
	p.TLS = harness.TLSFiles{CA: s["etcd3.cacert"], ClientCert: s["etcd3.cert"], ClientKey: s["etcd3.key"]}
	p.readEndpoints()

	switch at := slices.IndexFunc(patroniStores, s.HasSection); {
	case p.Name == "" || p.Scope == "" || at < 0:
		p.Unsupported = "has no name, scope or store in the settings that were found"
	case patroniStores[at] == "etcd":
		p.Unsupported = "uses etcd's v2 API (the section etcd, not etcd3), whose keys are in no snapshot"
	case patroniStores[at] != "etcd3":
		p.Unsupported = "keeps its state in " + patroniStores[at] + ", not in etcd"
	case s["citus.group"] != "":
		p.Prefix += "/" + s["citus.group"]
	}
}

// readEndpoints follows get_etcd_client in Patroni's dcs/etcd.py.
func (p *PatroniNode) readEndpoints() {
	s := p.Settings
	scheme := cmp.Or(s["etcd3.protocol"], "http")
	port := cmp.Or(s["etcd3.port"], "2379")
	hosts := cmp.Or(s["etcd3.hosts"], s["etcd3.host"])
	if u, err := url.Parse(cmp.Or(s["etcd3.proxy"], s["etcd3.url"])); err == nil && u.Host != "" {
		scheme = u.Scheme
		hosts = u.Host
		port = "2379"
		p.EtcdUser = u.User.Username()
		p.EtcdPassword, _ = u.User.Password()
	}
	for host := range strings.FieldsFuncSeq(hosts, func(r rune) bool { return strings.ContainsRune(", '\"", r) }) {
		u := url.URL{Host: host}
		p.Endpoints = append(p.Endpoints, scheme+"://"+net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port)))
	}
}

// Address returns the host and the port at which other nodes reach the section "restapi" or "postgresql".
func (p PatroniNode) Address(section string) (host, port string) {
	address := cmp.Or(p.Settings[section+".connect_address"], p.Settings[section+".listen"])
	u := url.URL{Host: address}
	host, _, _ = strings.Cut(u.Hostname(), ",")
	if ip, _ := netip.ParseAddr(host); host == "" || host == "*" || ip.IsUnspecified() {
		host = p.Hostname
	}
	return host, cmp.Or(u.Port(), map[string]string{"restapi": "8008", "postgresql": "5432"}[section])
}

// SecretFiles returns the paths of the node's settings and environment files, and of its key for etcd.
func (p PatroniNode) SecretFiles() []string {
	names := slices.Concat(p.SettingsFiles, p.EnvironmentFiles)
	if key := cmp.Or(p.TLS.ClientKey, p.TLS.ClientCert); path.IsAbs(key) {
		return append(names, key)
	}
	return names
}

// PatroniReaders returns the users who may read a file besides root, if it is one of Patroni's SecretFiles and not Readable.
func (m Member) PatroniReaders(name string) (users []string) {
	for _, p := range m.PatroniNodes() {
		if slices.Contains(p.SecretFiles(), name) && !slices.Contains(m.Readable, name) {
			users = append(users, p.RunsAs)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(users)))
}

// DataDir returns PostgreSQL's data directory.
func (p PatroniNode) DataDir() string {
	dir := cmp.Or(p.Settings["postgresql.data_dir"], "/var/lib/postgresql/"+p.Unit)
	if path.IsAbs(dir) {
		return path.Clean(dir)
	}
	return path.Join(p.WorkingDir, dir)
}

// DynamicSettingsFile returns the path of Patroni's copy of the settings that it keeps in etcd.
func (p PatroniNode) DynamicSettingsFile() string {
	return path.Join(p.DataDir(), "patroni.dynamic.json")
}

// Serves reports whether a URL leads to the member's etcd, for a client on the host with the name from.
func (m Member) Serves(endpoint, from string) bool {
	host, port := hostAndPort(endpoint)
	isHost := slices.Contains(m.Names(), host) || host == m.Address.String() || (from == m.Hostname && isLoopback(host))
	urls := []string{m.ClientURL}
	for _, flag := range m.Flags {
		if name, value, _ := strings.Cut(flag, "="); strings.HasPrefix(name, "listen-client-") {
			urls = append(urls, strings.Split(value, ",")...)
		}
	}
	return isHost && slices.ContainsFunc(urls, func(own string) bool { _, ownPort := hostAndPort(own); return ownPort == port })
}
