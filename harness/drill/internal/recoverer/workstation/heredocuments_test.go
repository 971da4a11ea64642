package workstation

import (
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestHereDocumentsBeginAfterTheirCommand(t *testing.T) {
	const script = "ssh m1 bash <<'A'\ntrue\nA\ncat <<<word\necho $((1<<2))\nssh m2 \\\n  bash <<-B \\\n  >log\ntrue\nB\n"
	want := []harness.HereDocument{{Command: 1, Input: 2}, {Command: 6, Input: 9}}
	if got := hereDocuments(script); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
