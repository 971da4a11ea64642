package record

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/stored"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// A failure of withholding usually means that a check or a diagnosis reads a message whose words are missing in withhold's
// words.txt. For a failure of masking, see unmasked, and the word lists of package password.
func TestWithholdingAndMaskingChangeNoVerdictOrCause(t *testing.T) {
	recordings, err := filepath.Glob("../../../../scenarios/testdata/recordings/*.tar.zst")
	if err != nil || len(recordings) == 0 {
		t.Fatalf("got no recordings and the error %v, want those of the scenarios", err)
	}

	for _, path := range recordings {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".tar.zst"), func(t *testing.T) {
			t.Parallel()
			ev := openRecording(t, path)
			// The slowest check reads only the ledger.
			ev.Checks = slices.DeleteFunc(ev.Checks, func(c harness.StoredCheck) bool { return c.Name == check.Linearizable{}.Name() })

			want, wantPlace := conclusions(t, ev)
			expectSame := func(change string, changed *harness.Evidence) (place string) {
				got, place := conclusions(t, changed)
				if !slices.Equal(got, want) {
					t.Errorf("after %s:\ngot  %q\nwant %q", change, without(got, want), without(want, got))
				}
				return place
			}

			if place := expectSame("withholding", withheld(*ev)); place != wantPlace {
				t.Errorf("after withholding: got the cause at %q, want it at %q", place, wantPlace)
			}
			shown := filtered(*ev, withhold.ForSecrets(ev.Started))
			if place := expectSame("filtering", shown); place != wantPlace {
				t.Errorf("after filtering: got the cause at %q, want it at %q", place, wantPlace)
			}
			hasRunbook := ev.RunbookFile.Path != "" || slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool { return s.By != "" })
			if line := words.FirstLine(shown.Procedure.Failed); hasRunbook && strings.Contains(line, "[withheld-") {
				t.Errorf("got the failure %q, want %q", line, words.FirstLine(ev.Procedure.Failed))
			}
			// A secret may be a part of the runbook's name, or of the command at fault, so the place can change.
			expectSame("masking common secrets", finished(*ev, likelySecrets(ev)...))
		})
	}
}

// commonSecrets are weak passwords, and values that a runbook may get by --env or --input.
var commonSecrets = strings.Fields(`1 m1 yes etcd root 123456 secret password restore snapshot member members cluster backup
	quorum client healthy compact kubeadm kubernetes kube-apiserver firedrill restart-every-host 127.0.0.1 /var/lib/etcd`)

// likelySecrets returns commonSecrets, and the names in a drill. It omits the members' URLs, which a drill keeps visible.
func likelySecrets(ev *harness.Evidence) []string {
	secrets := append(slices.Clone(commonSecrets), ev.Drill, ev.Scenario, ev.EtcdVersion)
	for _, backup := range ev.Backups {
		secrets = append(secrets, backup.Name)
	}
	return secrets
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(others, s) })
}

// conclusions returns the verdicts of a drill with its cause, and the line at fault.
func conclusions(t *testing.T, ev *harness.Evidence) (all []string, place string) {
	t.Helper()
	report, err := stored.Judge(ev)
	if err != nil {
		t.Fatal(err)
	}

	all = []string{report.Verdict.String()}
	for _, f := range report.Findings {
		all = append(all, f.Check+" is "+f.Verdict.String())
	}
	if c := report.Cause; c != nil {
		return append(all, "cause "+c.ID), c.Place
	}
	return all, ""
}

func openRecording(t *testing.T, path string) *harness.Evidence {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	file, err := os.Open(path)
	must(err)
	defer file.Close()
	unpacked, err := zstd.NewReader(file)
	must(err)
	defer unpacked.Close()

	ev := &harness.Evidence{}
	dir := t.TempDir()
	archive := tar.NewReader(unpacked)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(err)
		content, err := io.ReadAll(archive)
		must(err)
		must(os.WriteFile(filepath.Join(dir, filepath.Base(header.Name)), content, 0o600))
		if header.Name == "evidence.json" {
			must(json.Unmarshal(content, ev))
		}
	}

	ledger, done, err := stored.OpenLedger(dir, dir)
	must(err)
	t.Cleanup(func() { must(done()) })
	ev.Ledger = ledger
	stored.Upgrade(ev)
	return ev
}
