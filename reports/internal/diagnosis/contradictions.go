package diagnosis

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
)

// contradicted reports whether a check has passed that rules out a cause. ../checkdoc/causes.yaml names these checks.
func (d *drill) contradicted(id string) bool {
	return slices.ContainsFunc(checkdoc.Causes(), func(c checkdoc.Cause) bool {
		return c.ID == id && slices.ContainsFunc(c.RuledOutBy, d.passed)
	})
}

// passed reports whether the drill has a check, and that check held.
func (d *drill) passed(check string) bool {
	return slices.ContainsFunc(d.findings, func(f harness.Finding) bool { return f.Check == check && f.Verdict == harness.Held })
}

// match returns the mistake that a row finds at the end of a drill, unless a passed check contradicts it.
func (d *drill) match(r row) *mistake {
	m := r.find(d)
	if m != nil && m != noDiagnosis && d.contradicted(r.id) {
		return nil
	}
	return m
}
