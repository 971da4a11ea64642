package render

import (
	"fmt"
	"io"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// ExplainedCauses returns the names that ExplainCause knows: the IDs that the cause of a violated drill can have.
func ExplainedCauses() []string {
	return lists.Map(checkdoc.Causes(), func(c checkdoc.Cause) string { return c.ID })
}

const causeNote = "This is a known cause of failed drills. Your drill's result has more specific advice."

// ExplainCause returns the mistake that a cause stands for, and its usual remedy.
func (s Style) ExplainCause(id string) (string, error) {
	c, err := causeEntry(id)
	if err != nil {
		return "", err
	}
	facts := s.headerFact("mistake", c.Mistake) + s.headerFact("remedy", c.Remedy)
	return s.paint(bold, c.ID) + "\n" + facts + "\n" + s.paragraph(2, causeNote), nil
}

// ExplainCauseJSON writes the mistake and the remedy of ExplainCause as one line of JSON.
func ExplainCauseJSON(w io.Writer, id string) error {
	c, err := causeEntry(id)
	if err != nil {
		return err
	}
	return reports.NewEncoder(w).Encode(c)
}

func causeEntry(id string) (*checkdoc.Cause, error) {
	found := lists.Find(checkdoc.Causes(), func(c checkdoc.Cause) bool { return c.ID == id })
	if found == nil {
		return nil, fmt.Errorf("unknown cause %q", id)
	}
	return found, nil
}
