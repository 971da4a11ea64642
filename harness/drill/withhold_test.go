package drill_test

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// printsAKey is a runbook that gives away a key of the snapshot in many ways, and then fails. etcd logs the key too.
const printsAKey = `
key=$(etcdctl get --prefix /vault/ --keys-only --limit 1 | head -n 1)
echo "reading the vault"
echo "$key"
echo "found $key" >&2
printf %s "$key" | base64
etcdctl get "$key" --write-out json
(set -x; etcdctl get "$key" --count-only --write-out fields)
echo "$key" | firedrill host exec m1 -- cat
firedrill host exec m1 -- echo "$key"
until firedrill host logs m1 | grep -q "$key"; do etcdctl get "$key" >/dev/null; done # etcd drops some lines of a busy log
echo "the recovery reads the complete log"
echo "Error: cannot use $key"
exit 1
`

func TestPrintedDataAreWithheldUnlessTheUserAsks(t *testing.T) {
	t.Parallel()
	const marker = "q7Zmarker" // in the names of the keys, because generated values are not text
	path := filepath.Join(t.TempDir(), "users.db")
	if _, err := dataset.Write(t.Context(), path, dataset.Spec{Keys: 3, ValueSize: 10, Prefix: "/vault/" + marker}); err != nil {
		t.Fatal(err)
	}
	encoded := base64.StdEncoding.EncodeToString([]byte("/vault/" + marker))[:20]

	for _, show := range []bool{false, true} {
		t.Run(fmt.Sprintf("show=%t", show), func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			var progress strings.Builder
			report, err := r.run(t.Context(), t, byHand(t, printsAKey), drill.Options{
				PreloadFrom: path, ShowOutput: show, Rate: 40, EtcdArgs: []string{"--warning-apply-duration=1ns"},
				Progress: func(e harness.Event) { progress.WriteString(e.Text + "\n") },
			})
			if err != nil {
				t.Fatal(err)
			}
			if f := findingOf(t, report, "procedure-completed"); f.Verdict != harness.Violated {
				t.Errorf("got %+v, want a violated finding", f)
			}

			summary := render.Style{}.Summary(report)
			texts := map[string]string{"the progress": progress.String(), "the result": summary}
			for _, file := range []string{"transcript.txt", "timeline.jsonl", "evidence.json", "report.json", "hosts/m1/etcd.log"} {
				texts[file] = read(t, r.latest(t), file)
			}
			for name, text := range texts {
				if got := strings.Contains(text, marker); got != show {
					t.Errorf("got %t for whether %s has the key, want %t", got, name, show)
				}
			}
			if got := strings.Contains(summary, "--show-output"); got == show {
				t.Errorf("got %t for whether the result names --show-output, want %t:\n%s", got, !show, summary)
			}
			says(t, progress.String(), "reading the vault", "the recovery reads the complete log", "Error: cannot use /vault/")

			for _, form := range []string{marker, encoded} {
				if files := holds(t, r.out, form); (len(files) > 0) != show {
					t.Errorf("got %s in the files %v, want it in some file: %t", form, files, show)
				}
			}
			again, err := drill.Rejudge(report.Directory)
			if err != nil || !reflect.DeepEqual(again.Findings, report.Findings) {
				t.Errorf("got %+v and the error %v from the stored evidence, want %+v", again.Findings, err, report.Findings)
			}
		})
	}
}
