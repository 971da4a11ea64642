package planfile

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// releaseOfEtcd matches the official release in a version that may have a vendor's suffix, such as 3.5.21-0.
var releaseOfEtcd = lazyregexp.New(`^\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?`)

// NamesEtcdRelease reports whether --etcd-version nodes works for a cluster.
func NamesEtcdRelease(cluster string, cache *memo.Cache) bool {
	_, err := ReleaseOfNodes(cluster, cache)
	return err == nil
}

// ReleaseOfNodes returns the etcd release that is specified in a cluster directory.
func ReleaseOfNodes(cluster string, cache *memo.Cache) (string, error) {
	nodes, err := layout.Variant{Cache: cache}.View(cluster, 0, nil) // a drill reports the obstacles
	if err != nil {
		return "", err
	}
	version := nodes.EtcdVersion
	release := download.Etcd{Version: releaseOfEtcd.FindString(version)}
	switch {
	case version == "":
		return "", hint.Add(fmt.Errorf("--etcd-version is nodes, but the cluster %s does not specify an etcd version", cluster),
			"set the version in cluster.yaml, as in `etcd-version: 3.5.21`, or pass it to --etcd-version")
	case !release.IsRelease():
		return "", hint.Add(fmt.Errorf("--etcd-version is nodes, but the cluster %s specifies etcd %s, which is not a supported release "+
			"(3.4.1 or later)", cluster, version),
			"set the full version in cluster.yaml, as in `etcd-version: 3.5.21`")
	case harness.MinorOf(version) == harness.MinorOf(embedded.Version) && HasExampleEtcd(string(nodes.SettingsText()), version):
		return embedded.Version, nil // the example needs no download after an upgrade either
	}
	return release.Version, nil
}
