package starter_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// These tests call the functions that run on a host, on files in a temporary directory.

// hostFunctions returns the code that a host receives, with that host's facts.
func hostFunctions(t *testing.T, r starter.Runbook, host string) string {
	t.Helper()
	return functionsOf(t, r) + `
		set +euo pipefail
		eval "$(host_library)"
		host=` + host + `
		use_facts_of "$host"
	`
}

// inDataDir runs commands for a host whose data directory is dir.
func inDataDir(t *testing.T, dir, commands string) string {
	t.Helper()
	const facts = `
		set -e
		data_dir=$PWD db=$PWD/member/snap/db user='' stamp=now run_id=ours-$$
		client_url=none peer_url=none
	`
	return bash(t, dir, hostFunctions(t, generate(t, "systemd", "data-lost"), "m1")+facts+commands)
}

func TestADatabaseIsReadAsEtcdReadsIt(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for _, c := range []struct{ keys, valueSize, members int }{{1, 32, 1}, {50, 20_000, 3}, {20_000, 512, 60}} {
		dir := t.TempDir()
		file := filepath.Join(dir, "snapshot")
		if _, err := dataset.Write(t.Context(), file, dataset.Spec{Keys: c.keys, ValueSize: c.valueSize}); err != nil {
			t.Fatal(err)
		}
		tool := snapshot.NewV3(zap.NewNop())
		status, err := tool.Status(file)
		if err != nil {
			t.Fatal(err)
		}

		const bump = 1 << 44
		var members []string
		for i := range c.members {
			members = append(members, fmt.Sprintf("m%d=http://127.0.0.1:%d", i, 3000+i))
		}
		err = tool.Restore(snapshot.RestoreConfig{
			SnapshotPath: file, OutputDataDir: filepath.Join(dir, "new"), RevisionBump: bump, MarkCompacted: true,
			Name: "m0", PeerURLs: []string{"http://127.0.0.1:3000"}, InitialCluster: strings.Join(members, ","),
		})
		if err != nil {
			t.Fatal(err)
		}

		got := inDataDir(t, dir, `
			read_database snapshot; echo "$db_revision"
			read_database new/member/snap/db; echo "$db_revision"
			paste -d = <(printf '%s\n' $member_names) <(printf '%s\n' $member_urls) | sort -V
			head -c 12288 snapshot >short; echo ruined >text
			for file in short text absent; do read_database $file || echo "$file is refused"; done`)
		want := fmt.Sprintf("%d\n%d\n%s\nshort is refused\ntext is refused\nabsent is refused\n",
			status.Revision, status.Revision+bump, strings.Join(members, "\n"))
		if got != want {
			t.Errorf("%+v: got\n%s\nwant\n%s", c, got, want)
		}
	}
}

// A hash blocks writes, and etcd works off every request that it got while it was loading.
func TestAStartingMemberIsNotAskedForItsHash(t *testing.T) {
	got := inDataDir(t, t.TempDir(), `
		is_database_open() { :; }
		curl() { echo "${*: -1}" >>asked; return 28; }
		probe; cat asked`)
	if !strings.Contains(got, "state no-answer") || strings.Contains(got, "hashkv") {
		t.Errorf("got %q, want the state no-answer, and no request for a hash", got)
	}
}

// etcd does not remove the sum from a snapshot that was copied to member/snap/db.
func TestASurvivorsDatabaseGetsOneChecksum(t *testing.T) {
	database := strings.Repeat("x", 4096)
	sum := sha256.Sum256([]byte(database))
	want := database + string(sum[:])
	for _, content := range []string{database, want} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "member/snap/db"), content)
		if got := inDataDir(t, dir, "print_database member/snap/db"); got != want {
			t.Errorf("a file of %d bytes gave %d, want the database and its sum", len(content), len(got))
		}
	}
}

func TestTheOldLogIsDeletedOnlyAfterItsCopyIsSynced(t *testing.T) {
	const aside = "before-now/member/wal/0.wal"
	for failing, want := range map[string]string{"": aside, "ln": aside, "ln sync": "log/0.wal"} {
		dir := t.TempDir()
		for _, name := range []string{"member/snap/db", "log/0.wal", "proxy"} {
			write(t, filepath.Join(dir, name), "old")
		}
		for program := range strings.FieldsSeq(failing) {
			write(t, filepath.Join(dir, "bin", program), "#!/bin/sh\nexit 1\n")
		}
		output := inDataDir(t, dir, "PATH=$PWD/bin:$PATH wal_dir=$PWD/log; move_data_aside")
		if _, err := os.Stat(filepath.Join(dir, want)); err != nil {
			t.Errorf("with failures of %q: %v, want the log there\n%s", failing, err, output)
		}
		if _, err := os.Stat(filepath.Join(dir, "log/0.wal")); want == aside && err == nil {
			t.Errorf("with failures of %q, the old log is still in place", failing)
		}
	}
}

func TestOnlyTheOwnerChangesTheRecord(t *testing.T) {
	const first = "claim_host first restore.sh; "
	for commands, pattern := range map[string]string{
		first + "release_host; ls -A":                                                                   "^$",
		first + "enter_phase stopping; release_host; sort .recovery":                                    "^phase stopping\nunfinished restore.sh\n$",
		first + "run_id=second claim_host second rebuild.sh":                                            "'restore.sh', by first\nexit status 75$",
		first + "previous_run=$run_id run_id=second claim_host second rebuild.sh; block_start stopping": "by second\nexit status 75$",
		first + "rm .recovery; enter_phase stopping":                                                    "was deleted\nexit status 75$",
	} {
		if got := inDataDir(t, t.TempDir(), commands); !regexp.MustCompile(pattern).MatchString(got) {
			t.Errorf("%s\nprinted %q, want %s", commands, got, pattern)
		}
	}
}
