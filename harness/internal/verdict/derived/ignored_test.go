package derived

import (
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyLinesThatIgnoreEachFailureAreIgnored(t *testing.T) {
	const script = `on() { ssh "$@"; }
rm /tmp/a || true
rm /tmp/b || true; etcdctl member remove 5a
on m1 systemctl \
  stop etcd || :
on m2 systemctl stop etcd || exit 1
`
	ev := &harness.Evidence{RunbookFile: harness.RunbookFile{Sources: []harness.RunbookSource{{Name: "r.sh", Text: script}}}}
	for _, place := range []string{"r.sh:3", "r.sh:1, called from r.sh:4", "r.sh:1, called from r.sh:6", "r.sh:99", "other.sh:2", ""} {
		ev.Steps = append(ev.Steps, harness.StepRecord{Kind: harness.StepCommand, Outcome: harness.StepFailed, Place: place})
	}
	ev.FailedLines = []harness.FailedLine{{Place: "r.sh:2"}}
	if got, want := IgnoredPlaces(ev), []string{"r.sh:1, called from r.sh:4", "r.sh:2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
