package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// A kept drill is imported, and its runbook holds on the new directory.
func TestRealHostsAreImported(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	const samples = "../../fixtures/clusters/"
	for _, c := range []struct{ name, cluster, hosts, found string }{
		{"unit", "testdata/wrapped", "ops@db-1", "etcd.service"},
		{"Docker", "testdata/docker-mixed", "ops@kv-1 ops@kv-2 ops@kv-3", "/usr/local/sbin/create-etcd-container"},
		{"static Pod", "kubeadm-tls", "ops@cp-1 ops@cp-2 ops@cp-3", "/etc/kubernetes/manifests/etcd.yaml"},
	} {
		t.Run(c.name, func(t *testing.T) {
			drill := []string{"run", "quorum-lost", "--runbook", samples + c.cluster + "/restore.sh", "--on", "each", "--within", "5m", "--out", t.TempDir()}
			useSSHOfKeptDrill(t, slices.Concat(drill, []string{"--cluster", samples + c.cluster, "--keep"}))
			awaitEtcd(t, strings.Fields(c.hosts))
			dir := t.TempDir()
			wantOutput(t, `: etcd 3\.\d+\.\d+ started by `+c.found, append([]string{"cluster", "import", "--dir", dir}, strings.Fields(c.hosts)...))
			wantOutput(t, `(?m)^PASSED `, slices.Concat(drill, []string{"--cluster", dir}))
		})
	}
}

// The hosts of a kept drill stand in for production, and the plan that init writes for them holds without an edit.
func TestRealHostsGetAPlanThatHolds(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	t.Setenv("FIREDRILL_RATE", "40")
	dir := t.TempDir()

	imported := t.Run("init", func(t *testing.T) { // its cleanup removes the kept hosts
		const sample = "../../fixtures/clusters/backup-job"
		hosts := []string{"ops@db-1", "ops@db-2", "ops@db-3"}
		useSSHOfKeptDrill(t, []string{"run", "quorum-lost", "--cluster", sample, "--runbook", sample + "/restore.sh", "--out", t.TempDir(), "--keep"})
		awaitEtcd(t, hosts)

		const output = `(?s)backup-job: \{cron: /etc/cron.d/etcd-backup, files: \['?s3://etcd-backups/prod'?\]\}.*firedrill test`
		wantOutput(t, output, []string{"init", dir, "--from", strings.Join(hosts, ",")})
	})
	if !imported {
		return
	}

	t.Chdir(dir)
	for _, disaster := range []string{"data-lost", "quorum-lost", "member-lost", "quota-exceeded"} { // one for each script
		args := []string{"test", disaster, "--victim", "db-1", "--replacement", "prepared"}
		t.Run(disaster, func(t *testing.T) { wantOutput(t, `(?m)^PASSED `, args) })
	}
}

// awaitEtcd waits until etcd runs on the hosts of a kept drill, because the drill's last trial has rebooted one.
func awaitEtcd(t *testing.T, hosts []string) {
	t.Helper()
	for _, host := range hosts {
		findEtcd := func() error { return exec.Command("ssh", host, "pgrep -x etcd").Run() }
		gomega.NewWithT(t).Eventually(findEtcd, "1m", "1s").Should(gomega.Succeed())
	}
}

func wantOutput(t *testing.T, pattern string, args []string) {
	t.Helper()
	output, err := exec.Command("firedrill", args...).CombinedOutput()
	t.Logf("%s", output)
	if err != nil || !regexp.MustCompile(pattern).Match(output) {
		t.Fatalf("firedrill %s ended with %v, want success and %s", args, err, pattern)
	}
}

// useSSHOfKeptDrill runs a drill with --keep, and puts its workstation's ssh on the PATH. That reaches only the drill's hosts.
func useSSHOfKeptDrill(t *testing.T, args []string) keptDrill {
	t.Helper()
	kept := keepDrill(t, args)
	dir := t.TempDir()
	ssh := "#!/bin/sh\nexec docker " + strings.Join(kept, " ") + ` ssh "$@"`
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(ssh), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return kept
}
