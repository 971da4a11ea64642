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
		{program, "restore", "restore status-quo", true},
		{program, "mail-and-restore", "mail-and-restore", true},
		{program, "kubectl-restore", "kubectl-restore now", true},
		{program, "restore", "restore || true-up", true},
		{program, "restore", "mkdir /a || true; restore", true},
		{program, "kubectl", "done < <(kubectl get nodes)", true},
		{program, "kubectl", "kubectl get nodes | xargs drain", true},
		{program, "aws", "aws s3 ls s3://b | tail -1\nnewest=$(newest_backup)", true},
		{program, "jq", "if jq -e .learner status.json; then", true},
		{program, "yq", "yq .spec etcd.yaml >spec.yaml", true},

		{program, "restorecon", "restorecon -R /var/lib/etcd || true", false},
		{program, "kubectl", "kubectl uncordon cp-1", false},
		{program, "kubectl", "kubectl get pods -A | head", false},
		{program, "kubectl", `echo "nodes: $(kubectl get nodes)"`, false},
		{program, "notify-team", "notify-team \"$@\"\nsay \"done at $(date)\" || true", false},
		{program, "vault", "vault status", false},
		{program, "kubectl", "kubectl wait --for=condition=Ready node/cp-1", false},
		{program, "kubectl", "kubectl -n kube-system rollout restart deployment/coredns", false},
		{program, "kubectl", "kubectl delete pod -l app=web", false},
		{program, "kubeadm", "ssh cp-1 'kubeadm certs check-expiration'", false},
		{program, "mail", "mail -s done ops", false},
		{network, "hooks", `curl -s -o /dev/null -d done "$HOOK" >/dev/null 2>&1`, false},
		{network, Repository, "ssh db-1 apt-get install tree", false},
		{harness.LacksFile, "/root/.kube/config", "cp ~/.kube/config .", false},
		{harness.LacksUnit, "patroni", "systemctl stop patroni", false},
		{harness.LacksFile, "/root/.kube/config", "cp /root/.kube/config .", false},
	} {
		if got := mayBeNeeded(harness.Sighting{Missing: harness.Lack{Kind: c.kind, Name: c.name}, Source: c.text}, ""); got != c.want {
			t.Errorf("%s: got %t, want %t", c.text, got, c.want)
		}
	}
}

func TestTheArgumentsThatWereSeenShowWhetherACallIsHarmless(t *testing.T) {
	kubectl := harness.Lack{Kind: harness.LacksProgram, Name: "kubectl"}
	vault := harness.Lack{Kind: harness.LacksNetwork, Name: "vault"}
	for _, c := range []struct {
		seen harness.Sighting
		want bool
	}{
		{harness.Sighting{Missing: kubectl, Args: "uncordon cp-1", Source: `subprocess.run(["kubectl", "uncordon", node])`}, false},
		{harness.Sighting{Missing: kubectl, Args: "exec etcd-1 -- sh -c ls; rm -r /var/lib/etcd", Source: `$KUBECTL "$@"`}, true},
		{harness.Sighting{Missing: kubectl, Args: "-c kubectl cp a b || true"}, false},
		{harness.Sighting{Missing: vault, Program: "/opt/fetch", Args: "latest", Source: "/opt/fetch latest 2>/dev/null"}, true},
		{harness.Sighting{Missing: vault, Program: "/opt/fetch", Args: "latest", Source: "/opt/fetch latest || true"}, false},
		{harness.Sighting{Missing: vault, Program: "ssh", Args: "vault ls"}, true},
		{harness.Sighting{Missing: vault, Program: "curl", Args: "-sO https://vault/latest.db"}, true},
		{harness.Sighting{Missing: vault, Program: "curl", Args: "-s https://vault/a", Source: `curl -s "$URL" | tar x`}, true},
		{harness.Sighting{Missing: vault, Program: "curl", Args: "-d done https://vault/", Source: `curl -d done "$HOOK"`}, false},
		{harness.Sighting{Missing: vault, Program: "ping", Args: "-c 1 vault"}, false},
	} {
		if got := mayBeNeeded(c.seen, ""); got != c.want {
			t.Errorf("%s with %q, at %q: got %t, want %t", c.seen.Program, c.seen.Args, c.seen.Source, got, c.want)
		}
	}
}

func TestACallIsHarmlessOnlyIfEverythingKnownAboutItIs(t *testing.T) {
	for name, c := range map[string]struct {
		kind               harness.LackKind
		name, args, source string
		want               bool
	}{
		"the first of two outputs is used": {harness.LacksProgram, "kubectl", "", "n=$(kubectl get nodes); kubectl get pods", true},
		"a notification in a condition":    {harness.LacksProgram, "mail", "", "if mail -s done ops; then", false},
		"an image behind a function":       {harness.LacksImage, "tool", "ps", "run_tool", true},
		"a container behind a function":    {harness.LacksContainer, "app", "ps", "run_tool", true},
		"the log of a container":           {harness.LacksContainer, "app", "", "docker logs app", false},
		"the arguments are harmless":       {harness.LacksProgram, "kubectl", "get pods", `kubectl exec "$@"`, false},
		"nothing is known":                 {harness.LacksProgram, "restore", "", "", true},
		"a missing wrapper":                {harness.LacksProgram, "timeout", "", "timeout 5 ls", true},
		"-c is the program's own flag":     {harness.LacksProgram, "kubectl", "-c etcd exec etcd-1", "kubectl get pods", true},
		"an argument has its name":         {harness.LacksProgram, "restore", "restore || true", "", true},
	} {
		seen := harness.Sighting{Missing: harness.Lack{Kind: c.kind, Name: c.name}, Args: c.args, Source: c.source}
		if got := mayBeNeeded(seen, ""); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
