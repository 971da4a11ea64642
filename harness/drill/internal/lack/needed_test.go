package lack

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestACommandMayBeNeededUnlessItIsHarmless(t *testing.T) {
	const program, network = harness.LacksProgram, harness.LacksNetwork
	for _, c := range []struct {
		kind       harness.LackKind
		name, text string
		want       bool
	}{
		{program, "kubeadm", "sudo kubeadm certs renew all", true},
		{program, "kubeadm", "kubeadm certs renew all || echo failed", true},
		{program, "aws", "aws s3 cp s3://b/latest.db - | gunzip >snap.db", true},
		{program, "aws", "newest=$(aws s3 ls s3://b | tail -1)", true},
		{program, "kubectl", "kubectl -n kube-system exec etcd-1 -- etcdctl alarm disarm", true},
		{program, "kubectl", "for n in $(kubectl get nodes -o name); do", true},
		{network, "vault", "scp vault:latest.db /tmp/snap.db", true},
		{network, "vault", `curl -fsS "$URL" >/tmp/snap.db`, true},
		{harness.LacksFile, "../lib.sh", ". ../lib.sh", true},
		{harness.LacksFile, "/var/lib/kubelet-backup/etcd.db", "cp /var/lib/kubelet-backup/etcd.db .", true},
		{harness.LacksFile, "../latest.db", "scp -i ~/.ssh/key ../latest.db db-1:", true},
		{program, "restore-and-report", "restore-and-report", true},
		{program, "notify-team", "notify-team done", true},
		{program, "restore", "restore /etc/node-list", true},

		{program, "restorecon", "restorecon -R /var/lib/etcd || true", false},
		{program, "kubectl", "kubectl uncordon cp-1", false},
		{program, "kubectl", "kubectl get pods -A | head", false},
		{program, "kubectl", `subprocess.run(["kubectl", "uncordon", node])`, false},
		{program, "kubeadm", "ssh cp-1 'kubeadm certs check-expiration'", false},
		{program, "mail", "mail -s done ops", false},
		{network, "hooks", `curl -s -o /dev/null -d done "$HOOK" >/dev/null 2>&1`, false},
		{network, repository, "ssh db-1 apt-get install tree", false},
		{harness.LacksFile, "/root/.kube/config", "cp ~/.kube/config .", false},
		{harness.LacksUnit, "patroni", "systemctl stop patroni", false},
		{harness.LacksFile, "/etc/kubernetes/admin.conf", "cp /etc/kubernetes/admin.conf .", false},
	} {
		if got := mayBeNeeded(harness.Lack{Kind: c.kind, Name: c.name}, "", c.text); got != c.want {
			t.Errorf("%s: got %t, want %t", c.text, got, c.want)
		}
	}
}
