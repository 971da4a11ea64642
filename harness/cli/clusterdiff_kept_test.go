package cli

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
)

// The hosts of a kept drill stand in for a production that changes after the import.
func TestRealHostsDriftAndAreUpdated(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	t.Setenv("FIREDRILL_RATE", "40")
	dir := t.TempDir()

	isUpdated := t.Run("diff", func(t *testing.T) { // its cleanup removes the kept hosts
		keepOlderCluster(t)
		t.Chdir(dir)
		wantOutput(t, `etcd 3\.6\.`, []string{"init", "--from", "ops@db-1,ops@db-2"})
		wantClusterDiff(t, exitHeld, "", `\AUNCHANGED  ./cluster matches its nodes\n\z`)

		changeKeptCluster(t)
		wantClusterDiff(t, exitViolated, "",
			`db-2: /etc/default/etcd differs: the node's data directory is /srv/etcd instead of /var/lib/etcd`,
			`the member db-3 was added`,
			`db-1, db-2: etcd's version is 3\.7\.\d+ on the node, and 3\.6\.\d+ in the directory`,
			`db-1: etcd's programs: the node lacks /usr/local/bin/etcdutl`,
			`db-1: the backup job etcd-backup.timer is disabled`)

		output := wantClusterDiff(t, exitViolated, "--update ops@db-3", `differences:\n.*timer is disabled\n\n`, `restore\.sh`, `rebuild\.sh`, `free-quota\.sh`)
		for _, command := range regexp.MustCompile(`.*firedrill runbook update.*`).FindAllString(output, -1) {
			if output, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil {
				t.Fatalf("%s ended with %v, want success:\n%s", command, err, output)
			}
		}
		wantClusterDiff(t, exitHeld, "--update --prefer nodes", `UPDATED`)
		wantClusterDiff(t, exitHeld, "", `\Anotes:\n.*timer is disabled\n\nUNCHANGED  ./cluster matches its nodes\n\z`)
		wantStatus(t, `(?m)^  passed .* cluster diff: .*etcd-backup.timer is disabled`)
	})
	if isUpdated {
		t.Chdir(dir)
		writeInput(t, planfile.Name, fileText(t, planfile.Name)+"rate: 40\n") // a pass counts only at the plan's rate
		wantOutput(t, `(?m)^PASSED `, []string{"test", "--victim", "db-2", "--replacement", "prepared"})
		output := wantStatus(t, `(?m)^  passed .*  data-lost`)
		for _, row := range regexp.MustCompile(`.*  data-lost.*`).FindAllString(output, -1) {
			if !strings.HasPrefix(row, "  passed ") {
				t.Errorf("got the row %q, want passed", row)
			}
		}
	}
}

// keepOlderCluster keeps two members of etcd 3.6, with a backup timer. Without that release, curl only reports it.
func keepOlderCluster(t *testing.T) {
	t.Helper()
	flags := []string{"--keep"}
	releases, _ := filepath.Glob("../../bin/etcd-3.6*") // the pattern is valid
	if len(releases) > 0 {
		flags = append(flags, "--etcd-bin", releases[0])
	}
	useSSHOfKeptDrill(t, starterDrill(t, "testdata/drift", "restore.sh", "data-lost", flags))

	for _, host := range []string{"db-1", "db-2"} {
		retryAsRoot(t, host, "etcdctl endpoint health")
		if len(releases) == 0 {
			retryAsRoot(t, host, `printf '%s\n' '#!/bin/sh' '/usr/bin/curl "$@" | sed /etcdserver/s/3[.]7[.]/3.6./' >/usr/local/bin/curl
				chmod +x /usr/local/bin/curl`)
		}
	}
	retryAsRoot(t, "db-1", "systemctl enable --now etcd-backup.timer")
}

func changeKeptCluster(t *testing.T) {
	t.Helper()
	const upgrade = "rm -f /usr/local/bin/curl; ln -sf /.firedrill/firedrill /usr/local/bin/etcd\n"
	retryAsRoot(t, "db-1", upgrade+`systemctl restart etcd
		systemctl disable --now etcd-backup.timer
		rm /usr/local/bin/etcdutl`)
	retryAsRoot(t, "db-2", upgrade+`systemctl stop etcd
		cp -aT /var/lib/etcd /srv/etcd
		sed -i s,/var/lib/etcd,/srv/etcd, /etc/default/etcd
		systemctl start etcd`)

	unit := retryAsRoot(t, "db-1", "cat /etc/systemd/system/etcd.service")
	settings := retryAsRoot(t, "db-1", `sed '/CLUSTER=/!s/db-1/db-3/; /CLUSTER=/s|$|,db-3=http://db-3:2380|; s/=new/=existing/' /etc/default/etcd`)
	retryAsRoot(t, "db-1", "etcdctl member add db-3 --peer-urls http://db-3:2380")
	retryAsRoot(t, "db-3", upgrade+fmt.Sprintf(`printf %%s '%s' >/etc/systemd/system/etcd.service
		printf %%s '%s' >/etc/default/etcd
		id etcd || useradd --system etcd
		install -d -o etcd -m 700 /var/lib/etcd
		systemctl daemon-reload
		systemctl enable --now etcd`, unit, settings))
	for _, host := range []string{"db-1", "db-2", "db-3"} {
		retryAsRoot(t, host, "etcdctl member list | grep 'started, db-3'")
	}
}

// retryAsRoot runs a script on a kept host until it succeeds, and returns its output.
func retryAsRoot(t *testing.T, host, script string) string {
	t.Helper()
	var output []byte
	gomega.NewWithT(t).Eventually(func() (err error) {
		var complaint strings.Builder
		ssh := exec.Command("ssh", "ops@"+host, "sudo sh -e")
		ssh.Stdin = strings.NewReader(script)
		ssh.Stderr = &complaint
		if output, err = ssh.Output(); err != nil {
			return fmt.Errorf("%s on %s: %w: %s", script, host, err, &complaint)
		}
		return nil
	}, "1m", "1s").Should(gomega.Succeed())
	return string(output)
}

// wantClusterDiff runs `firedrill cluster diff`, and returns its standard output.
func wantClusterDiff(t *testing.T, code int, args string, patterns ...string) string {
	t.Helper()
	var progress strings.Builder
	command := exec.Command("firedrill", strings.Fields("cluster diff "+args)...)
	command.Stderr = &progress
	output, _ := command.Output() // the exit code is checked
	t.Logf("%s%s", &progress, output)
	if got := command.ProcessState.ExitCode(); got != code {
		t.Errorf("cluster diff %s exited with %d, want %d", args, got, code)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(output) {
			t.Errorf("cluster diff %s did not print %s", args, pattern)
		}
	}
	return string(output)
}

// wantStatus runs `firedrill status`, and returns its output.
func wantStatus(t *testing.T, pattern string) string {
	t.Helper()
	output, _ := exec.Command("firedrill", "status").CombinedOutput() // not all planned drills have run
	if !regexp.MustCompile(pattern).Match(output) {
		t.Errorf("status did not print %s:\n%s", pattern, output)
	}
	return string(output)
}
