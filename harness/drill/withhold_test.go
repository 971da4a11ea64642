package drill_test

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// printsAKey is a step that gives away a key of the snapshot, and then fails. It reads the key several times, because etcd drops
// some lines of a busy log.
const printsAKey = `
key=$(etcdctl --endpoints={{client name}} get --prefix /vault/ --keys-only --limit 1)
for attempt in 1 2 3 4 5 6 7 8 9 10; do etcdctl --endpoints={{client name}} get "$key" --keys-only; sleep 0.13; done
echo "Error: cannot use $key" >&2
exit 1
`

func TestPrintedDataAreWithheldUnlessTheUserAsks(t *testing.T) {
	t.Parallel()
	const marker = "q7Zmarker" // in the names of the keys, because generated values are not text
	path := filepath.Join(t.TempDir(), "users.db")
	if _, err := dataset.Write(t.Context(), path, dataset.Spec{Keys: 3, ValueSize: 10, Prefix: "/vault/" + marker}); err != nil {
		t.Fatal(err)
	}

	for _, show := range []bool{false, true} {
		t.Run(fmt.Sprintf("show=%t", show), func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			var progress strings.Builder
			report, err := r.run(t.Context(), t, stopped(onEveryone("read the vault", printsAKey)), drill.Options{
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
			says(t, progress.String(), "read the vault")

			if files := holds(t, r.out, marker); (len(files) > 0) != show {
				t.Errorf("got the key in the files %v, want it in some file: %t", files, show)
			}
			again, err := drill.Rejudge(report.Directory)
			if err != nil || !reflect.DeepEqual(again.Findings, report.Findings) {
				t.Errorf("got %+v and the error %v from the stored evidence, want %+v", again.Findings, err, report.Findings)
			}
		})
	}
}
