package workstation

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// hideValues removes the values from an assignment in a sourced file. Such a file often has secrets that no rule would recognise,
// and that the recovery never uses.
func (t *trace) hideValues(e *event, isSourced bool) {
	t.hidden = hiddenValue{}
	if !isSourced {
		return
	}
	if t.sourced != nil {
		t.sourced.Store(location.Parse(cmp.Or(framesOf(e.place)...)).Innermost().File, true)
	}

	runsProgram := shellscan.Runs(e.text) && !strings.HasPrefix(e.text, ": ") // as in : "${NAME:=VALUE}"
	e.text = password.WithoutValues(e.text)
	if runsProgram { // its output may have an error
		e.expanded = password.WithoutValues(e.expanded)
		return
	}
	t.hidden.assignment = e.text
	e.expanded = ""
}

// hiddenValue keeps `set -x` from printing the value of the assignment that runs.
type hiddenValue struct {
	assignment string // without its value; "" if none runs
	isEchoed   bool   // the echo has begun. It may have several lines.
}

// filter returns the output to keep.
func (h *hiddenValue) filter(printed []byte) []byte {
	switch {
	case h.isEchoed:
		return nil
	case h.assignment != "" && bytes.HasPrefix(printed, []byte("+")):
		h.isEchoed = true
		return []byte("+ " + h.assignment + "\n")
	}
	return printed
}
