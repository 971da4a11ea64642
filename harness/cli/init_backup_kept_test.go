package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// enterNewPlan writes a plan with the starter backup job for a copy of a cluster, and enters its directory.
func enterNewPlan(t *testing.T, cluster string) {
	t.Helper()
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	dir := t.TempDir()
	for to, from := range map[string]string{"cluster": cluster, "runbooks": "testdata/starters"} {
		if err := os.CopyFS(filepath.Join(dir, to), os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	if !exists("cluster/cluster.yaml") {
		writeInput(t, "cluster/cluster.yaml", "")
	}
	wantOutput(t, "Your nodes do NOT have it yet", []string{"init", "--cluster", "./cluster"})
}

// totalLossDrill enters a new plan, and returns the drill that destroys every host.
func totalLossDrill(t *testing.T, cluster string, flags ...string) []string {
	t.Helper()
	enterNewPlan(t, cluster)
	return append([]string{
		"run", "quorum-lost", "--victim", "all", "--cluster", "./cluster", "--runbook", "runbooks/restore.sh", "--arg", "{backup}",
		"--input", "yes", "--input", "yes", "--strict", "--rate", "40",
	}, flags...)
}

func TestRealHostsOfKubeadmRecoverFromTheStarterBackupInS3(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	args := totalLossDrill(t, "../../fixtures/clusters/kubeadm-tls")
	writeInput(t, "cluster/cluster.yaml", "backup-job: {timer: etcd-backup.timer, starter: true, files: [s3://etcd-backups/drill]}\n")
	wantOutput(t, `(?m)^PASSED `, args)
}

func TestRealHostsRecoverFromTheStarterBackup(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	archive, _ := releasedBackup(t)
	kept := useSSHOfKeptDrill(t, totalLossDrill(t, "testdata/starters/cluster", "--keep"))
	if err := os.CopyFS("released", os.DirFS(filepath.Dir(archive))); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, `(?m)^PASSED `, []string{"check", "firedrill-runs/latest"})
	outputOf := func(t *testing.T, command *exec.Cmd) string {
		t.Helper()
		output, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s ended with %v, want success:\n%s", command, err, output)
		}
		return string(output)
	}

	t.Run("evidence", func(t *testing.T) {
		keys := outputOf(t, kept.asOperator("cat ~/etcd-backup.key; ssh root@m1 sed -n 2p /etc/etcd/pki/peer.key"))
		grep := exec.Command("grep", "-rlF", "-e", strings.TrimSpace(keys), "firedrill-runs")
		if files, err := grep.CombinedOutput(); grep.ProcessState.ExitCode() != 1 {
			t.Errorf("grep ended with %v, want no file with a private key:\n%s", err, files)
		}
	})

	upload := kept.asOperator("tar -xC /tmp")
	upload.Stdin = strings.NewReader(outputOf(t, exec.Command("tar", "-c", "cluster", "released")))
	outputOf(t, upload)

	for _, name := range []string{"install", "job", "check", "readback", "undo", "released", "restore", "practice"} {
		t.Run(name, func(t *testing.T) { outputOf(t, kept.asOperator("timeout 10m bash backup/"+name+".sh")) })
	}

	t.Run("diff", func(t *testing.T) {
		const hosts = "ops@m1 ops@m2 ops@m3"
		writeInput(t, "runbooks/backup.conf", outputOf(t, kept.asOperator("cp -r . /tmp/ours && ssh root@m1 cat /etc/etcd-backup.conf | tee /tmp/ours/backup.conf")))
		retryAsRoot(t, "m1", "systemctl disable --now etcd-backup.timer; rm -r /opt/etcd-backup /etc/etcd-backup.conf /etc/systemd/system/etcd-backup.*")
		wantClusterDiff(t, exitViolated, hosts, "m1: the backup job etcd-backup.timer is missing")

		outputOf(t, kept.asOperator("/tmp/ours/install-backup.sh /tmp/cluster m1"))
		retryAsRoot(t, "m1", "echo AWS_PROFILE=ours >/etc/etcd-backup.env")
		wantClusterDiff(t, exitHeld, "--update --prefer nodes "+hosts, "UPDATED")
		if copied, _ := filepath.Glob("cluster/*/etc/etcd-backup.*"); copied != nil { // the pattern is valid
			t.Errorf("got %v, want the job's settings to stay on the nodes", copied)
		}

		writeInput(t, "runbooks/backup.conf", fileText(t, "runbooks/backup.conf")+"public_keys=age1other\n")
		wantClusterDiff(t, exitViolated, hosts, "/etc/etcd-backup.conf differs from runbooks/backup.conf in public_keys")
	})

	t.Run("import", func(t *testing.T) {
		script := fileText(t, "cluster/all/opt/etcd-backup/backup.sh")
		t.Chdir(t.TempDir())
		wantOutput(t, "already has the starter backup job", []string{"init", "--from", "ops@m1,ops@m2,ops@m3"})
		expectTexts(t, fileText(t, "firedrill.yaml"), "victim: all")
		expectTexts(t, fileText(t, "cluster/all/opt/etcd-backup/backup.sh"), strings.Join(strings.Fields(script), " "))

		retryAsRoot(t, "m1", "echo keep=0 >>/etc/etcd-backup.conf; systemctl start etcd-backup || systemctl reset-failed etcd-backup")
		retryAsRoot(t, "m2", "touch -d '2 days ago' /var/lib/etcd-backup.succeeded")
		wantClusterDiff(t, exitViolated, "", "m1: etcd-backup.service has never run, or its last run failed", "m2: the last backup is .* old")
	})

	t.Run("rehearse", func(t *testing.T) {
		writeInput(t, "key.txt", outputOf(t, kept.asOperator("cat ~/etcd-backup.key")))
		writeInput(t, "backups/etcd.tar.age", outputOf(t, kept.asOperator("cat /tmp/store/*-m1.tar.age")))
		wantOutput(t, `(?m)^PASSED `, []string{"rehearse", "backups", "--age-identity", "key.txt", "--runtime", "process", "--strict"})
	})
}
