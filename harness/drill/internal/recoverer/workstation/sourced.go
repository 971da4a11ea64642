package workstation

import (
	"cmp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// hideValues removes the values from an assignment in a sourced file. Such a file often has secrets that no rule would recognise,
// and that the recovery never uses.
func (t *trace) hideValues(e *event, isSourced bool) {
	if !isSourced {
		return
	}
	if t.sourced != nil {
		t.sourced.Store(location.Parse(cmp.Or(framesOf(e.place)...)).Innermost().File, true)
	}

	runsProgram := shellscan.Runs(e.text) && !strings.HasPrefix(e.text, ": ") // as in : "${NAME:=VALUE}"
	e.text = password.WithoutValues(e.text)
	if runsProgram {
		e.expanded = password.WithoutValues(e.expanded)
	} else {
		e.expanded = ""
	}
}
