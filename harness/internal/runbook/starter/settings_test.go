package starter_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// readSettings runs the part of a script that reads a host's settings, on its files in a cluster directory. change is a script
// for sed, which is applied to copies of the files first.
func readSettings(t *testing.T, r starter.Runbook, dir, host, change string) string {
	t.Helper()
	const commands = `
		HOSTNAME=$host unit=''
		for file in "${config_files[@]}"; do cat "$host$file" "all$file" 2>/dev/null; done | sed -E -e /EnvironmentFile/d -e "$1" >"$2/config"
		echo "want $peer_url"
		config_files=("$2/config")
		read_settings
		check_settings | grep -v ^next_quota_bytes
	`
	return bash(t, dir, hostFunctions(t, r, host)+commands, change, t.TempDir())
}

func TestScriptsReadTheSettingsOfTheSamples(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for _, c := range []struct{ sample, host, move string }{
		{"tls", "db-2", "s,/srv/etcd/data,/mnt/etcd,"},
		{"testdata/own-disks", "db-1", "s,/wal/etcd,/mnt/wal,"},
		{"config-file", "birch", "s,^data-dir:.*,data-dir: '/mnt/etcd',"},
		{"kubeadm-tls", "cp-2", "s, path: /data/etcd, path: /var/lib/etcd-from-backup,"},
		{"kubeadm-tls", "cp-1", "s,data-dir=/var/lib/etcd,&/restored,"},
		{"docker-unit", "kv-1", `s,/[a-z/]+:/,/mnt:/,`},
		{"compose-hosts", "kv-3", `s,"data:,"/mnt:,`},
	} {
		dir := samples + c.sample
		r := generate(t, dir, "data-lost")
		first, got, _ := strings.Cut(readSettings(t, r, dir, c.host, ""), "\n")
		if want := strings.Replace(first, "want", "peer_url", 1) + "\n"; got != want {
			t.Errorf("%s: got %q, want only %q", c.sample, got, want)
		}
		if got := readSettings(t, r, dir, c.host, c.move); !strings.Contains(got, "correct the fact") {
			t.Errorf("%s after %s: got %q, want a moved directory", c.sample, c.move, got)
		}
	}
}

func TestAllFilesOfAUnitAreRead(t *testing.T) {
	const commands = `
		touch unit first.conf second.conf 'a 1.env' 'a 2.env'
		systemctl() {
			printf '%s\n' 'EnvironmentFiles=a *.env (ignore_errors=no)' 'EnvironmentFiles=absent (ignore_errors=yes)' \
				Group=kv SupplementaryGroups=ssl FragmentPath=unit 'DropInPaths=first.conf second.conf'
		}
		unit=firedrill-test.service config_files=(own)
		read_settings
		printf '%s,' "${settings_files[@]}" $unit_groups
	`
	got := bash(t, t.TempDir(), hostFunctions(t, generate(t, cluster(t, nil), "data-lost"), "a")+commands)
	if want := "own,unit,first.conf,second.conf,a 1.env,a 2.env,kv,ssl,"; got != want {
		t.Errorf("got the files and groups %q, want %q", got, want)
	}
}

func TestOnlyTheEffectiveSettingIsCompared(t *testing.T) {
	dir := cluster(t, nil)
	r := generate(t, dir, "data-lost")
	for change, want := range map[string]bool{
		"$a ETCD_DATA_DIR=/srv":                  true,
		"$a ETCD_DATA_DIR=${BASE}/a\\nBASE=/srv": true,
		"/PEER_URLS/d":                           true,
		"1i ETCD_DATA_DIR=/srv":                  false,
		"$a #ETCD_DATA_DIR=/srv":                 false,
		"$a OLD_ETCD_DATA_DIR=/srv":              false,
		"$a ETCD_DATA_DIR=/srv/${UNKNOWN}":       false,
		`$a ETCD_DATA_DIR="/var/lib//etcd/"`:     false,
	} {
		if got := readSettings(t, r, dir, "a", change); strings.Contains(got, "problem") != want {
			t.Errorf("after %s: got %q, want a problem: %t", change, got, want)
		}
	}
}
