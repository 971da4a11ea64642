package harness

// OldEtcd and NewEtcd are the directories on each host that hold the two versions of etcd, etcdctl and etcdutl, if the runtime
// was given two versions. Hosts start with the old version.
const (
	OldEtcd = "/opt/etcd-old"
	NewEtcd = "/opt/etcd-new"
)

// InstallEtcd replaces the host's etcd and its tools by those in OldEtcd or NewEtcd. etcd must not run.
func InstallEtcd(from string) Script {
	return Script("cp " + from + "/* /usr/local/bin/ && etcd --version")
}
