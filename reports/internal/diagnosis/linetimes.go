package diagnosis

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// linesInOutage returns the runbook's lines with their time during the outage, or with their whole time if that is unknown.
func (d *drill) linesInOutage() []harness.LineTime {
	lines := slices.Clone(d.Runbook.Times)
	seen, err := outage.Of(d.Evidence)
	if err != nil || len(seen.Probes.Gaps) == 0 {
		return lines
	}

	gaps := lists.Map(seen.Probes.Gaps, func(gap outage.Silence) harness.Period { return harness.Period{From: gap.From, To: gap.To} })
	for i, part := range outage.ByLine(d.Runbook, gaps) {
		lines[i].Took = part
	}
	return lines
}
