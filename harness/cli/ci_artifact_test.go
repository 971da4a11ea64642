package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
)

func TestJobsUploadOnlyFilesThatCanBeMasked(t *testing.T) {
	kept := append(strings.Fields(`firedrill.xml firedrill.md index.html sweep.json runs.jsonl run/report.json run/evidence.json
		run/evidence.crc32c run/ledger.bin run/final.bin run/timeline.jsonl run/transcript.txt run/schedule.yaml run/hosts/m1/etcd.log`),
		results.HistoryFile, results.Rehearsal, results.DiffFile)
	removed := strings.Fields(`run/backups/etc.tar.gz run/backups/m1/settings.json run/hosts/m1/data.tar run/hosts/m1/.data.tar.123
		run/born.db run/on-its-way/1 run/kubernetes/sa.key`)

	for job, key := range map[string]string{
		"../../harness/cli/internal/plan/planfile/example/github.yml": "run", "action.yml": "run", "gitlab.yml": "script", "gitlab-dind.yml": "script",
	} {
		t.Run(filepath.Base(job), func(t *testing.T) {
			steps := valuesOf(t, job, key)
			at := slices.IndexFunc(steps, func(step string) bool { return strings.Contains(step, "-delete") })
			if at < 0 {
				t.Fatal("got no step that deletes files, want one before the upload")
			}

			const prepare = `mkdir results; for file; do mkdir -p "$(dirname "evidence/$file")"; touch "evidence/$file"; done; `
			shell := exec.CommandContext(t.Context(), "sh", slices.Concat([]string{"-ec", prepare + steps[at], "sh"}, kept, removed)...)
			shell.Dir = t.TempDir()
			shell.Env = append(os.Environ(), "RUNNER_TEMP="+shell.Dir, "evidence=evidence")
			if out, err := shell.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			for _, name := range slices.Concat(kept, removed) {
				_, err := os.Stat(filepath.Join(shell.Dir, "evidence", name))
				if got, want := err == nil, slices.Contains(kept, name); got != want {
					t.Errorf("%s: got uploaded %t, want %t", name, got, want)
				}
			}
		})
	}
}
