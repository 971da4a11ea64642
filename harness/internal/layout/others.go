package layout

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// maxOthers limits the hosts without etcd, because each is a container with its own systemd.
const maxOthers = 9

const declareWithoutEtcd = "if %s does not run etcd, set `etcd: false` for it under `hosts` in " + settingsFile

// readNodes reads the nodes, and splits them into etcd members and other hosts. If there is an error, it still returns the
// nodes, provided that every member's settings are known.
func readNodes(all []*node, given settings) (members, others []*node, err error) {
	var errs []error
	absent := map[*node]error{}
	for _, n := range all {
		declared := given.Hosts[n.Hostname].Etcd
		if declared != nil && !*declared {
			others = append(others, n)
			continue
		}
		unread := *n
		switch err := n.read(given); {
		case err == nil:
			members = append(members, n)
		case declared == nil && unread.etcdSource(given).isAbsent(&unread):
			others = append(others, &unread)
			absent[&unread] = err
		case len(given.Hosts) > 0 && declared == nil && n.hasOnlySharedSources():
			members = append(members, n)
			errs = append(errs, hint.Add(err, declareWithoutEtcd, n.Hostname))
		default:
			members = append(members, n)
			errs = append(errs, err)
		}
	}
	if slices.ContainsFunc(members, func(n *node) bool { return !n.isRead }) {
		return nil, nil, errors.Join(errs...)
	}

	ofMembers := len(errs)
	for _, n := range others {
		switch err := absent[n]; {
		case err == nil:
		case len(members) == 0 || slices.ContainsFunc(members, n.isPeerOf):
			errs = append(errs, err) // the node should be a member, so the user forgot its files
		case n.resembles(members[0]):
			errs = append(errs, hint.Add(err, declareWithoutEtcd, n.Hostname))
		}
	}

	switch name := all[0].cluster.Name; {
	case len(errs) > ofMembers:
		return nil, nil, errors.Join(errs...)
	case len(members) == 0:
		return nil, nil, errors.New(path.Join(name, settingsFile) + ": every node has `etcd: false`")
	case len(others) > maxOthers:
		return nil, nil, hint.Add(fmt.Errorf("%s has %d nodes without etcd, but the limit is %d", name, len(others), maxOthers),
			"keep only a few nodes of each kind")
	}
	return members, others, errors.Join(errs...)
}

func (n *node) hasOnlySharedSources() bool {
	return !slices.ContainsFunc(n.Sources, func(name string) bool { return !strings.HasPrefix(name, shared+"/") })
}

// resembles reports whether the node has some of the files that a member has, and so is probably a member too. isPeerOf is not
// enough, because with kubeadm no other node's initial-cluster lists the node that joined last.
func (n *node) resembles(member *node) bool {
	if dir := path.Dir(member.Manifest); member.Manifest != "" {
		return len(n.glob(dir+"/*etcd*"))+len(n.glob(dir+"/kube-apiserver*")) > 0
	}
	return slices.ContainsFunc(member.sources, func(f File) bool { return strings.HasPrefix(n.files[f.Path].From, n.Hostname+"/") })
}

// isPeerOf reports whether a member's initial cluster has the node.
func (n *node) isPeerOf(member *node) bool {
	return slices.ContainsFunc(member.config.List("initial-cluster"), func(entry string) bool {
		name, peer, _ := strings.Cut(entry, "=")
		u, err := url.Parse(peer)
		return n.isNamed(name) || (err == nil && (n.isNamed(u.Hostname()) || u.Hostname() == n.Address.String()))
	})
}

// nameOthers gives each host without etcd its short host name, or a number if the drill cannot use that.
func nameOthers(others []*node) {
	taken := map[string]bool{workstationDir: true}
	for i, n := range others {
		n.Host, _, _ = strings.Cut(strings.ToLower(n.Hostname), ".")
		if !harness.ValidHostName(n.Host) || taken[n.Host] {
			n.Host = fmt.Sprint("other-", i+1)
		}
		taken[n.Host] = true
	}
}

// addOther adds a host without etcd. It gets the certificates of a client, and no unit or Pod of etcd from all/.
func (c *Cluster) addOther(n *node, given settings) {
	first := c.Members[0]
	maps.DeleteFunc(n.files, func(name string, f File) bool {
		return slices.Contains(first.Sources, f.From) && (name == first.Manifest || strings.Contains(name, "/systemd/system/"))
	})
	n.Manifest = first.Manifest
	if n.Manifest == "" && len(n.glob(path.Dir(harness.ManifestPath)+"/*")) > 0 {
		n.Manifest = harness.ManifestPath
	}
	n.Clients = slices.Clone(first.Clients)
	n.addGivenClients(given, first.TLS)
	n.readOtherContainers(given)
	n.chooseFiles()
	n.chooseServices(given)
	c.Others = append(c.Others, n.Member)
	if c.Kubernetes != nil {
		c.Notes = append(c.Notes, n.Hostname+" does not join Kubernetes, and its kubelet is simulated")
	}
}
