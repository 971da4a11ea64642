package planfile

import (
	"os"
	"path/filepath"
	"strings"
)

// etcdVersionLines returns the end of the example's cluster.yaml. The comment repeats the version, so that an edit shows.
func etcdVersionLines(version string) string {
	return "# The version of etcd on your nodes, as `etcd --version` prints it. The example's " + version + " stands for firedrill's own.\n" +
		"etcd-version: " + version + "\n"
}

// releasedEtcdVersionLines are those of the examples up to 38d1313f.
const releasedEtcdVersionLines = "# The version of etcd on your nodes, as `etcd --version` prints it.\netcd-version: 3.7.3\n"

// HasExampleEtcd reports whether a cluster directory still has the version of etcd that WriteExample gave it. That version is the
// built-in one of some release, and describes no real node.
func HasExampleEtcd(cluster, version string) bool {
	content, _ := os.ReadFile(filepath.Join(cluster, "cluster.yaml")) // the reader of the cluster reports the error
	text := strings.ReplaceAll(string(content), "\r\n", "\n")
	return strings.Contains(text, etcdVersionLines(version)) || strings.Contains(text, releasedEtcdVersionLines)
}
