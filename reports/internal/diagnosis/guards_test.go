package diagnosis

import (
	"strconv"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyAGuardOnGeneratedDataGetsTheHint(t *testing.T) {
	const ofSize = "size=$(stat -c %s a.db)\nif [ $size -lt 9000000 ]; then\nexit 1"
	get := []harness.StepCall{{Place: "r.sh:1", Program: "etcdctl", Subcommand: "get", Action: harness.ActionRead}}
	for name, c := range map[string]struct {
		source string
		calls  []harness.StepCall
		data   harness.Verdict
		edit   func(*harness.Evidence)
		want   bool
	}{
		"a size":             {source: ofSize, want: true},
		"a number of keys":   {source: "keys=$(jq .totalKey status)\n((keys > 5000)) || exit 1", want: true},
		"a key":              {calls: get, data: harness.Held, want: true},
		"a key of lost data": {calls: get, data: harness.Violated},
		"another test":       {source: "stat -c %s a.db\n[ -d /srv ] || exit 1"},
		"free space":         {source: "[ $room -gt $(stat -c %s a.db) ] || die no space"},
		"a comment":          {source: "# wc -c\n[ $# -gt 1 ] || exit 1"},

		"the user's snapshot": {source: ofSize, edit: func(ev *harness.Evidence) { ev.Inputs.OwnSnapshot = true }},
		"a complication":      {source: ofSize, edit: func(ev *harness.Evidence) { ev.Complication = &harness.ComplicationRecord{} }},
		"a failed read":       {calls: get, data: harness.Held, edit: func(ev *harness.Evidence) { ev.Steps[0].Output.Stderr = "Error: unknown flag" }},
	} {
		ev := script(c.source, c.calls...)
		lastLine := strconv.Itoa(1 + strings.Count(c.source, "\n"))
		ev.Inputs = &harness.Inputs{}
		ev.Procedure.Failure = &harness.StepFailure{Place: "r.sh:" + lastLine, Command: "exit 1", ExitCode: 1}
		ev.FailureCalls = []harness.StepCall{{Program: "exit", Action: harness.ActionExit}}
		if c.edit != nil {
			c.edit(ev)
		}

		findings := []harness.Finding{{Check: "dataset-intact", Kind: harness.Promise, Verdict: c.data}}
		if got := testDataRejected(newDrill(ev, findings, nil)) != nil; got != c.want {
			t.Errorf("%s: got a hint %t, want %t", name, got, c.want)
		}
	}
}
