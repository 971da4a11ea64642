package clusterimport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// patroniProcess matches the command line of Patroni, which is a Python program.
const patroniProcess = `^[^ ]*python[^ ]* (.*[ /])?patroni(\.py)?( |$)`

// patroniState is what the import knows about a node's Patroni.
type patroniState struct {
	foundPatronis  []foundPatroni
	patronis       []layout.PatroniNode // those with the store etcd3; after adoptPatronis, only those that use the members' etcd
	patroniMembers map[string][]string  // the names of each cluster's nodes, by prefix
	patroniVersion string               // "": unknown
	readableFiles  []string             // the SecretFiles of patronis that the ssh user can read; set by adoptPatronis
}

// foundPatroni is a unit of a node that runs Patroni, with any store.
type foundPatroni struct {
	layout.PatroniNode
	survey *layout.Survey // its files, which are copied only if it uses the imported etcd

	readable []string // its SecretFiles that the ssh user can read
	version  string   // "": its API did not respond
	members  []string // the names of its cluster's nodes, from its API
	resolved []string // its endpoints, with addresses in place of names
	peers    []peer   // the members of the etcd at its endpoints
}

// findPatronis finds the units that run Patroni. A stopped unit counts only if it has settings and no running unit has its prefix.
func (n *node) findPatronis(units map[string]string) {
	var running, stopped []string
	for _, unit := range sortedKeys(units) {
		if strings.Contains(unit, "patroni") && units[unit] == "active" {
			running = append(running, unit)
		} else if strings.Contains(unit, "patroni") {
			stopped = append(stopped, unit)
		}
	}
	processes := strings.Fields(n.shell.ask(listPatronis))
	for _, pid := range processes {
		for _, cgroup := range systemdCgroup.FindAllStringSubmatch(n.shell.ask(showCgroup, pid), -1) {
			if unit := cgroup[1]; units[unit] == "active" && !slices.Contains(running, unit) {
				running = append(running, unit)
			}
		}
	}

	for _, unit := range slices.Concat(running, stopped) {
		survey := layout.NewSurvey(n.hostname, n.aliases, n.fetch)
		p, isPatroni := survey.AddPatroni(unit)
		isSuperseded := slices.ContainsFunc(n.foundPatronis, func(other foundPatroni) bool { return other.Prefix == p.Prefix })
		if !isPatroni || (slices.Contains(stopped, unit) && (p.Unsupported != "" || isSuperseded)) {
			continue
		}
		p.Host = n.hostname
		found := foundPatroni{PatroniNode: p, survey: survey}
		if p.Unsupported == "" {
			found.readable = n.readableWithoutSudo(p.SecretFiles())
			n.askPatroniAPI(&found)
			n.askPatronisEtcd(&found)
			n.patronis = append(n.patronis, p)
		}
		n.foundPatronis = append(n.foundPatronis, found)
	}
	if len(processes) > 0 && len(n.foundPatronis) == 0 {
		n.note("Patroni was not imported, because no systemd unit was found that starts it")
	}
}

// readableWithoutSudo returns those of the files that the ssh user can read. What root can read says nothing about other users.
func (n *node) readableWithoutSudo(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return n.user == "root" || !isPath(name) || n.shell.ask(listReadable, name) != name
	})
}

// askPatroniAPI reads the version and the nodes. It sends no secret, so it does not verify the server's certificate.
func (n *node) askPatroniAPI(p *foundPatroni) {
	s := p.Settings
	host, port := p.Address("restapi")
	scheme := "http://"
	if s["restapi.certfile"] != "" {
		scheme = "https://"
	}
	ask := func(path string, answer any) {
		address := scheme + net.JoinHostPort(host, port) + path
		var text string
		if s["restapi.verify_client"] == "required" {
			cert := cmp.Or(s["ctl.certfile"], s["restapi.certfile"])
			text = n.shell.ask(askPatroniTLS, cert, cmp.Or(s["ctl.keyfile"], s["restapi.keyfile"], cert), address)
		} else {
			text = n.shell.ask(askPatroni, address)
		}
		_ = json.Unmarshal([]byte(text), answer) // on error, the answer stays empty
	}

	var status struct {
		Patroni struct{ Version, Scope string }
	}
	ask("/patroni", &status)
	if status.Patroni.Scope != p.Scope || !layout.IsPatroniVersion(status.Patroni.Version) {
		return
	}
	p.version = status.Patroni.Version
	var cluster struct{ Members []struct{ Name string } }
	ask("/cluster", &cluster)
	for _, m := range cluster.Members {
		p.members = append(p.members, m.Name)
	}
}

// askPatronisEtcd finds out where Patroni's endpoints lead, because they may have other names than the members, or be a load balancer.
func (n *node) askPatronisEtcd(p *foundPatroni) {
	for _, endpoint := range p.Endpoints {
		u, err := url.Parse(endpoint)
		if err != nil || strings.HasPrefix(u.Host, "-") {
			continue
		}
		if answer := strings.Fields(n.shell.ask(resolveName, u.Hostname())); len(answer) > 0 {
			p.resolved = append(p.resolved, u.Scheme+"://"+net.JoinHostPort(answer[0], u.Port()))
		}
		if len(p.peers) > 0 {
			continue
		}
		files := p.TLS
		files.ClientKey = cmp.Or(files.ClientKey, files.ClientCert)
		answer, _ := n.send(askMembers, connection{url: endpoint, files: files})
		var list struct{ Members []peer }
		_ = json.Unmarshal([]byte(answer), &list) // on error, the list stays empty
		p.peers = list.Members
	}
}

// whyForeign completes "Patroni ..." with why it is not imported with these members, or returns "".
func (p foundPatroni) whyForeign(members []*node) string {
	if p.Unsupported != "" {
		return p.Unsupported
	}
	if p.Settings.HasSection("citus") {
		return "uses Citus, which a drill cannot run"
	}
	for _, n := range members {
		m := n.member
		m.Host = n.hostname
		m.Aliases = append(slices.Clone(m.Aliases), n.address)
		serves := func(endpoint string) bool { return m.Serves(endpoint, p.Hostname) }
		isPeer := func(other peer) bool { return slices.Contains(other.PeerURLs, m.PeerURL) } // two clusters may use the same names
		if slices.ContainsFunc(slices.Concat(p.Endpoints, p.resolved), serves) || slices.ContainsFunc(p.peers, isPeer) {
			return ""
		}
	}
	switch {
	case len(p.peers) > 0:
		return fmt.Sprintf("uses another etcd, with the members %s", peerNames(p.peers))
	case len(p.Endpoints) == 0:
		return "has no address of etcd in its settings, and SRV records are not supported"
	}
	return fmt.Sprintf("uses etcd at %s, which matches no imported member and did not return its member list", words.And(p.Endpoints))
}

// adoptPatronis adds each Patroni that uses the members' etcd to its node, and returns their clusters. It notes the others. In a
// comparison, the directory may say that an unknown endpoint leads to this etcd.
func adoptPatronis(nodes, members []*node) []layout.Patroni {
	var all []layout.PatroniNode
	for _, n := range nodes {
		n.patronis = nil
		n.readableFiles = nil
		n.patroniMembers = map[string][]string{}
		for _, p := range n.foundPatronis {
			isCopied := slices.ContainsFunc(n.copied.Member.PatroniNodes(), func(copied layout.PatroniNode) bool {
				return copied.Unit == p.Unit && slices.Equal(copied.Endpoints, p.Endpoints)
			})
			if why := p.whyForeign(members); why != "" && (!isCopied || p.Unsupported != "") {
				n.forgetLogin(p.PatroniNode)
				n.note("%s was not imported, because this Patroni %s", p.Unit, why)
				continue
			}
			n.survey.Merge(p.survey)
			n.patronis = append(n.patronis, p.PatroniNode)
			n.readableFiles = slices.Compact(items(append(n.readableFiles, p.readable...)...))
			n.patroniMembers[p.Prefix] = p.members
			n.patroniVersion = cmp.Or(n.patroniVersion, p.version)
		}
		if len(n.patronis) > 0 {
			n.system.Patroni = cmp.Or(n.patroniVersion, layout.DebianPatroni)
			n.notePatroni()
		}
		all = append(all, n.patronis...)
	}
	return layout.GroupPatronis(all)
}

// forgetLogin removes what findCertificates has recorded about a Patroni that uses another etcd.
func (n *node) forgetLogin(p layout.PatroniNode) {
	isAboutIt := func(text string) bool { return strings.Contains(text, "login of "+p.Unit) }
	n.notes = slices.DeleteFunc(n.notes, isAboutIt)
	n.doubts = slices.DeleteFunc(n.doubts, isAboutIt)
	n.refusals = slices.DeleteFunc(n.refusals, isAboutIt)
	if len(n.foundPatronis) == 1 { // another one may share the certificate
		n.certificates = slices.DeleteFunc(n.certificates, func(c layout.Certificate) bool { return c.Cert == p.TLS.ClientCert })
	}
}

// notePatroni notes what the user must know about the node's Patroni in a drill.
func (n *node) notePatroni() {
	n.note("in a drill, Patroni runs an empty test database, with an API without TLS or login; see `firedrill help cluster-directory`")
	if n.patroniVersion == "" {
		n.note("Patroni's API did not respond, so drills use its version %s; to change this, set system.patroni in %s", layout.DebianPatroni, settingsFile)
	}
	if n.hasEtcd() {
		n.note("a disaster that destroys this member also destroys its PostgreSQL, of which firedrill has no backup")
	}
}

func (n *node) patroniUnits() (units []string) {
	for _, p := range n.patronis {
		units = append(units, strings.TrimSuffix(p.Unit, ".service"))
	}
	return units
}
