package clusterimport

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// fact is a key of cluster.yaml whose value can be observed on a node.
type fact struct {
	key  string
	noun string

	ofMember       bool // only members have it
	isGlobal       bool // cluster.yaml has one value for all hosts
	isList         bool
	ofLogin        bool // it depends on the ssh user
	isOptional     bool // a node may have no value
	isPrivate      bool // the user's value may contain a secret
	isAlwaysStated bool // its absence from a directory means "none", whichever release has written it
}

const (
	versionKey      = "etcd-version"
	authKey         = "auth"
	usersKey        = "system.users"
	toolsKey        = "system.tools"
	utilitiesKey    = "system.utilities"
	clientsKey      = "client-certificates"
	operatorKey     = "operator-certificate"
	certificatesKey = "certificates"
	readableKey     = "readable"
)

var comparedFacts = []fact{
	{key: versionKey, noun: "etcd's version", ofMember: true, isGlobal: true},
	{key: "unit", noun: "etcd's unit", ofMember: true, isGlobal: true, isAlwaysStated: true},
	{key: "manifest", noun: "etcd's static Pod", ofMember: true, isGlobal: true, isAlwaysStated: true},
	{key: "docker-start", noun: "the command that creates etcd's container", ofMember: true, isPrivate: true},
	{key: authKey, noun: "etcd's authentication", ofMember: true, isGlobal: true, isAlwaysStated: true},
	{key: clientsKey, noun: "client certificates", ofMember: true, isGlobal: true, isList: true, ofLogin: true},
	{key: operatorKey, noun: "the operator's working certificate", ofMember: true, ofLogin: true, isOptional: true},
	{key: certificatesKey, noun: "the certificates of applications and jobs", isList: true, isOptional: true},
	{key: readableKey, noun: "Patroni's files that need no sudo", isList: true, ofLogin: true, isOptional: true},
	{key: "ssh-port", noun: "the port of sshd", isGlobal: true, isOptional: true},
	{key: "address", noun: "the address", isOptional: true},
	{key: toolsKey, noun: "etcd's programs", isList: true},
	{key: utilitiesKey, noun: "utilities", isList: true, ofLogin: true, isOptional: true},
	{key: "system.missing", noun: "the list of missing programs", ofMember: true},
	{key: "system.mounts", noun: "mount points", ofMember: true, isList: true},
	{key: usersKey, noun: "users", isList: true},
	{key: "system.path", noun: "the PATH", ofLogin: true},
	{key: "system.sudo", noun: "the obstacle to `sudo -n`", ofLogin: true},
	{key: "system.sudo-path", noun: "sudo's PATH", ofLogin: true, isOptional: true},
	{key: "system.cron", noun: "cron", isOptional: true},
	{key: "system.cron-path", noun: "cron's PATH", isOptional: true},
	{key: "system.sh", noun: "sh", isOptional: true},
	{key: patroniKey, noun: "Patroni's version", isOptional: true},
}

// observed is the value of a fact on a node.
type observed struct {
	items []string // sorted, for comparisons
	value any      // as cluster.yaml gets it; "" removes the key
}

// facts returns the values by key. It omits those that could not be observed.
func (n *node) facts(nodes, members []*node) map[string]observed {
	facts := map[string]observed{}
	maps.Copy(facts, n.patroniFacts())
	s := n.system
	for key, value := range map[string]string{
		"address": n.ownAddress(nodes), "system.path": s.Path, "system.sudo-path": s.SudoPath, "system.cron": s.Cron, "system.sh": s.Sh,
	} {
		if value != "" {
			facts[key] = scalar(value)
		}
	}
	facts["system.sudo"] = observed{sudoItems(s.Sudo), cmp.Or(s.Sudo, layout.SudoPasswordless)}
	if s.Cron != "" {
		facts["system.cron-path"] = scalar(s.CronPath)
	}
	if n.port != 0 {
		facts["ssh-port"] = observed{items(strconv.Itoa(n.port)), n.port}
	}
	if s.Tools != nil {
		facts[toolsKey] = observed{items(*s.Tools...), *s.Tools}
	}
	if s.Utilities != nil {
		facts[utilitiesKey] = observed{items(*s.Utilities...), *s.Utilities}
	}
	if len(s.Users) > 0 {
		facts[usersKey] = observed{items(s.Users...), s.Users}
	}
	if n.knowsCertificates {
		facts[certificatesKey] = observed{certificateItems(n.certificates), n.certificates}
	}
	if slices.Contains(members, n) {
		maps.Copy(facts, n.memberFacts(members))
	}
	return facts
}

func (n *node) memberFacts(members []*node) map[string]observed {
	facts := map[string]observed{"unit": scalar(n.etcd.unit), "manifest": scalar(n.etcd.manifest), "docker-start": scalar(n.etcd.dockerStart)}
	if n.version != "" {
		facts[versionKey] = scalar(n.version)
	}
	for _, f := range entryFields {
		facts[f.flag] = observed{items: f.listed(n.entryIn(n.peers))}
	}
	if n.knowsBoot {
		facts[bootKey] = scalar(n.bootObstacle)
	}
	if n.knowsAuth {
		facts[authKey] = observed{items(n.auth), cmp.Or(n.auth, layout.NoAuth)}
	}
	if files := n.operatorFiles(); files.Cert != "" {
		facts[operatorKey] = observed{operatorItems(n.operator), files}
	}
	if n.knowsMounts {
		facts["system.mounts"] = observed{mountItems(n.system.Mounts), n.system.Mounts}
	}
	if n.knowsMissing {
		facts["system.missing"] = observed{items(n.system.Missing...), n.system.Missing}
	}

	all := clients(members)
	var certs []string
	for _, c := range all {
		certs = append(certs, c.Cert)
	}
	facts[clientsKey] = observed{items(certs...), all}
	return facts
}

// ownAddress returns the address that cluster.yaml must state for the node, or "".
func (n *node) ownAddress(nodes []*node) string {
	if n.member.Address.IsValid() || n.sharesName(n.address, nodes) {
		return ""
	}
	return n.address
}

// statedFacts returns the values that a directory gives a host, by key. A value that it does not state is nil.
func statedFacts(d *layout.Directory, h layout.DirectoryHost) map[string][]string {
	s := h.Member.System
	release, _, _ := strings.Cut(d.EtcdVersion, "-")
	return map[string][]string{
		"ssh-port": items(d.SSHPort), "address": items(h.Address),
		toolsKey: statedList(s.Tools), usersKey: statedList(s.Users), utilitiesKey: statedList(s.Utilities),
		"system.path": items(s.Path), "system.sudo": sudoItems(s.Sudo), "system.sudo-path": items(s.SudoPath),
		"system.cron": items(s.Cron), "system.cron-path": items(s.CronPath), "system.sh": items(s.Sh),
		versionKey: items(release), authKey: items(d.Auth), clientsKey: items(d.ClientCerts...),
		operatorKey: operatorItems(h.Member.OperatorTLS), certificatesKey: certificateItems(h.Member.Certificates),
		"unit": items(h.Member.Unit), "manifest": items(h.Member.Manifest), "docker-start": items(h.DockerStart),
		"system.mounts": mountItems(s.Mounts), "system.missing": statedList(s.Missing), patroniKey: items(s.Patroni),
		readableKey: items(h.Member.Readable...),
	}
}

func scalar(value string) observed { return observed{items(value), value} }

// items returns the non-empty values in order, or nil.
func items(values ...string) (sorted []string) {
	for _, value := range values {
		if value != "" {
			sorted = append(sorted, value)
		}
	}
	slices.Sort(sorted)
	return sorted
}

// statedList is like items, but keeps an empty list apart from nil.
func statedList(values []string) []string {
	values = slices.Clone(values)
	slices.Sort(values)
	return values
}

func sudoItems(s layout.Sudo) []string {
	if !s.Fails() {
		return nil
	}
	return items(string(s))
}

func mountItems(mounts map[string]string) []string {
	var all []string
	for dir, kind := range mounts {
		all = append(all, path.Clean(dir)+" ("+kind+")")
	}
	return items(all...)
}
