package workstation

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

func TestOnlyALibrarysComputationsAreNotTraced(t *testing.T) {
	const libraryLines = 7
	const script = `work() {
    local a=1
    b=$((a + 1))
    expr 0
    c=3
    [[ $b == 2 ]]
}
set -u
own=1
work
own=2
`
	library := map[string]bool{}
	for line := 1; line <= libraryLines; line++ {
		library[location.Format("s.sh", line)] = true
	}
	log := inBash(t, "FIREDRILL_BASTION=1 BASH_ENV=./trace.bash bash s.sh 251>&1 >/dev/null", map[string]string{
		"s.sh": script, "trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"),
		"untraced.bash": untracedLines([]runbook.CalledScript{{Name: "s.sh", Source: script}}, library),
	})

	var got []string
	for line := range strings.Lines(log) {
		if fields := strings.Split(strings.TrimSpace(line), separator); len(fields) == 7 && fields[1] == "command" {
			got = append(got, fields[6]+" after status "+fields[2][:1])
		}
	}
	want := []string{
		"set -u after status 0", "own=1 after status 0", "work after status 0", "expr 0 after status 0", "c=3 after status 1", "own=2 after status 0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("commands (- want, + got):\n%s", diff)
	}
}
