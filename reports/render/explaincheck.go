package render

import (
	"fmt"
	"io"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// ExplainedChecks returns the names that ExplainCheck knows: the checks of drills and rehearsals, and the targets of policies.
func ExplainedChecks() []string {
	names := lists.Map(checkdoc.All(), func(e checkdoc.Entry) string { return e.Check })
	return append(names, policy.TargetHeld) // its name in JSON and metrics differs from its title
}

// ExplainCheck returns the meaning of a check, and the remedy if it does not pass.
func (s Style) ExplainCheck(name string) (string, error) {
	e, err := checkEntry(name)
	if err != nil {
		return "", err
	}
	facts := s.headerFact("passes if", e.HoldsIf) + s.headerFact("otherwise", e.Remedy)
	return s.paint(bold, e.Check) + "\n" + facts + "\n" + s.paragraph(2, e.Note), nil
}

// ExplainCheckJSON writes the texts of ExplainCheck as one line of JSON.
func ExplainCheckJSON(w io.Writer, name string) error {
	e, err := checkEntry(name)
	if err != nil {
		return err
	}
	return reports.NewEncoder(w).Encode(e)
}

func checkEntry(name string) (checkdoc.Entry, error) {
	e, ok := checkdoc.Find(policy.Verdict{Target: name}.Title())
	if !ok {
		return e, fmt.Errorf("unknown check %q", name)
	}
	return e, nil
}
