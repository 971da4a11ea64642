package cli

import (
	"archive/zip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// keepStarters returns a kept drill whose workstation has the starter runbooks and testdata/starters.
func keepStarters(t testing.TB, cluster string) keptDrill {
	t.Helper()
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	return keepDrill(t, starterDrill(t, cluster, "restore.sh", "data-lost", []string{"--keep"}))
}

// runStarterCases runs those scripts of testdata/starters/cases whose names are selected, on one kept drill.
func runStarterCases(t *testing.T, isSelected func(name string) bool) {
	t.Helper()
	cases, err := os.ReadDir("testdata/starters/cases")
	if err != nil {
		t.Fatal(err)
	}
	cases = slices.DeleteFunc(cases, func(c os.DirEntry) bool { return !isSelected(c.Name()) })
	if len(cases) == 0 {
		t.Fatal("no case is selected")
	}

	kept := keepStarters(t, "testdata/starters/cluster")
	for _, c := range cases {
		t.Run(strings.TrimSuffix(c.Name(), ".sh"), func(t *testing.T) {
			if output, err := kept.asOperator("timeout 15m bash cases/" + c.Name()).CombinedOutput(); err != nil {
				t.Errorf("the case ended with %v, want success:\n%s", err, output)
			}
		})
	}
}

func isKillCase(name string) bool { return strings.HasPrefix(name, "killed-") }

func TestRealHostsSurviveAKillAfterEachPhaseOfAStarter(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	runStarterCases(t, isKillCase)
}

func TestRealHostsSurviveMistakesWithStarterRunbooks(t *testing.T) {
	for _, initials := range []string{"a-f", "g-o", "p-z"} { // each part fits a shard
		t.Run(initials, func(t *testing.T) {
			needs.Declare(t, needs.Docker, needs.Slow)
			runStarterCases(t, func(name string) bool {
				return initials[0] <= name[0] && name[0] <= initials[2] && !isKillCase(name)
			})
		})
	}
}

// keepPatroni returns a kept drill with three nodes of Patroni, in which restore.sh has kept all orders after a switchover.
func keepPatroni(t *testing.T) keptDrill {
	t.Helper()
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	kept := keepDrill(t, starterDrill(t, "testdata/starters/patroni/cluster", "restore.sh", "data-lost", []string{"--keep"}))
	const count = `. ./patroni/lib.sh; eventually shop check; shop check`
	if output, err := kept.asOperator(count).CombinedOutput(); err != nil || string(output) != "500 paid orders\n" {
		t.Fatalf("after the drill, the shop has %q and the error %v, want 500 paid orders", output, err)
	}
	return kept
}

func TestRealHostsKeepPatronisRowsWithStarterRunbooks(t *testing.T) {
	for _, names := range [][]string{ // each part fits a shard
		{"refusals", "rolled-back"},
		{"interrupted", "newest-unreachable", "promoted-replica"},
		{"no-switchover", "stopped-replica"},
		{"former-primary", "stale-settings", "no-timeline"},
		{"obstacles", "delayed-standby"},
	} {
		t.Run(names[0], func(t *testing.T) {
			needs.Declare(t, needs.Docker, needs.Slow)
			kept := keepPatroni(t)
			for _, name := range names {
				if output, err := kept.asOperator("timeout 15m bash patroni/" + name + ".sh").CombinedOutput(); err != nil {
					t.Fatalf("%s ended with %v, want success:\n%s", name, err, output)
				}
			}
		})
	}
}

// BenchmarkStarterRestore compares restore.sh on three hosts with its released version, and with the bare commands at 4 GiB.
func BenchmarkStarterRestore(b *testing.B) {
	needs.Declare(b, needs.Docker, needs.Slow)
	kept := keepStarters(b, "systemd")
	upload := func(name string, content io.ReadCloser, err error) {
		if err != nil {
			b.Fatal(err)
		}
		defer content.Close()
		cat := kept.asOperator("cat >" + name)
		cat.Stdin = content
		if err := cat.Run(); err != nil {
			b.Fatal(err)
		}
	}

	released, err := zip.OpenReader("testdata/released/8eb1ec5-results.zip")
	if err != nil {
		b.Fatal(err)
	}
	defer released.Close()
	script, err := released.Open("plan-starters/runbooks/restore.sh")
	upload("/tmp/released.sh", script, err)
	snapshot, err := os.Open(writeSnapshotOfSize(b, 4<<30))
	upload("/tmp/large.db", snapshot, err)

	ratio := func(other, snapshot string, runs int) float64 {
		output, err := kept.asOperator(fmt.Sprintf("bash compare-times.sh %s %s %d", other, snapshot, runs)).CombinedOutput()
		var ours, theirs float64
		if _, scanErr := fmt.Sscan(string(output), &ours, &theirs); err != nil || scanErr != nil {
			b.Fatalf("the comparison with %s ended with %v:\n%s", other, err, output)
		}
		b.Logf("%s: restore.sh %.0f ms, %s %.0f ms", snapshot, ours, other, theirs)
		return ours / theirs
	}
	b.ReportMetric(ratio("/tmp/released.sh", "/var/backups/etcd/latest.db", 3), "tiny/released")
	b.ReportMetric(ratio("bare-restore.sh", "/tmp/large.db", 1), "4GiB/bare")
}

func writeSnapshotOfSize(b *testing.B, bytes int64) string {
	b.Helper()
	const valueSize = 512
	dir := b.TempDir()
	keys, err := dataset.KeysFor(b.Context(), dir, bytes, valueSize)
	if err != nil {
		b.Fatal(err)
	}
	path := filepath.Join(dir, "large.db")
	if _, err := dataset.Write(b.Context(), path, dataset.Spec{Keys: keys, ValueSize: valueSize}); err != nil {
		b.Fatal(err)
	}
	return path
}
