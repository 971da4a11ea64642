package planfile

import "strings"

// etcdVersionLines returns the end of the example's cluster.yaml. The comment repeats the version, so that an edit shows.
func etcdVersionLines(version string) string {
	return "# The version of etcd on your nodes, as `etcd --version` prints it. The example's " + version + " stands for firedrill's own.\n" +
		"etcd-version: " + version + "\n"
}

// releasedEtcdVersionLines are those of the examples up to 38d1313f.
const releasedEtcdVersionLines = "# The version of etcd on your nodes, as `etcd --version` prints it.\netcd-version: 3.7.3\n"

// HasExampleEtcd reports whether the text of a cluster.yaml still has the version of etcd that WriteExample gave it. That version is the
// built-in one of some release, and describes no real node.
func HasExampleEtcd(settings, version string) bool {
	text := strings.ReplaceAll(settings, "\r\n", "\n")
	return strings.Contains(text, etcdVersionLines(version)) || strings.Contains(text, releasedEtcdVersionLines)
}
