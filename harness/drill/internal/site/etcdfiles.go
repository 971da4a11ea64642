package site

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdfiles"
)

const kubeletUnit = "kubelet.service"

// HasKubeletStandIn reports whether a host has a stand-in for the kubelet beside etcd's unit. The other stand-ins are not
// judged, because a real kubelet's unit may start its container runtime.
func (c *Cluster) HasKubeletStandIn(host string) bool {
	m, isReal := c.Member(host)
	return isReal && slices.Contains(m.StandIns, kubeletUnit)
}

// FilesOf returns the query for etcd's files on a host. It includes the files that etcd's settings do not name: those of
// clients, and the authority's key.
func (c *Cluster) FilesOf(host string) etcdfiles.Query {
	q := etcdfiles.Query{ManifestDir: path.Dir(harness.ManifestPath), Paths: map[string]harness.EffectObject{}}
	dataDir, places := harness.DataDir, []harness.TLSFiles{c.Given.TLS}
	if m, isReal := c.Member(host); isReal {
		dataDir, places = m.DataDir, append(slices.Clone(m.Clients), m.TLS, c.Layout.Operator)
		q.Unit, q.Units = m.Unit, []string{m.Unit}
		if m.Unit == "" {
			q.ManifestDir, q.Units = path.Dir(m.Manifest), []string{kubeletUnit, "containerd.service"}
		}
		q.Units = append(q.Units, m.StandIns...)
	}
	q.Paths[dataDir] = harness.ObjectData
	for _, at := range places {
		if at.CA != "" {
			q.Paths[at.CA], q.Paths[authorityKey(at.CA)] = harness.ObjectCertificate, harness.ObjectKey
		}
		if at.ClientKey != "" {
			q.Paths[at.ClientCert], q.Paths[at.ClientKey] = harness.ObjectCertificate, harness.ObjectKey
		}
	}
	return q
}
