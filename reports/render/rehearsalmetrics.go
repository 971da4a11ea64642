package render

import (
	"bytes"
	"io"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

const lastSuccess = "last_success_timestamp_seconds"

// RehearsalMetrics writes a rehearsal in the Prometheus text format. Every metric has the label "source", the backup's
// location. before is the previous content of the metrics file. If this rehearsal did not pass, the time of the last success is
// carried over from before, so that alerts can use it.
func RehearsalMetrics(w io.Writer, r reports.Rehearsal, before []byte) error {
	m := newExposition("rehearsal", "source", readable(r.Source.Location))
	m.lastRun(r.Started, r.Held(), before)
	m.setVerdict(r.Verdict.String())
	if r.Source.Taken != nil {
		m.set("snapshot_timestamp_seconds", "When the snapshot was last modified.", unixSeconds(*r.Source.Taken))
	}
	if age, ok := r.Age(); ok {
		m.set("snapshot_age_seconds", "Age of the snapshot file at the start of the rehearsal.", age.Seconds())
	}
	if r.Source.Bytes > 0 {
		m.set("snapshot_bytes", "Size of the snapshot file.", float64(r.Source.Bytes))
	}
	if r.Snapshot != nil {
		m.set("snapshot_revision", "Revision of the snapshot.", float64(r.Snapshot.Revision))
		if r.Snapshot.Renewed != nil {
			m.set("content_timestamp_seconds", "When Kubernetes last renewed a Lease that is in the snapshot.", unixSeconds(*r.Snapshot.Renewed))
		}
	}
	if r.Keys != nil {
		m.set("snapshot_keys", "Keys in the snapshot.", float64(*r.Keys))
	}
	p := r.Phases
	for _, phase := range []struct {
		name string
		ms   int64 // 0: it did not occur
	}{
		{"fetch", p.Fetch}, {"verify", p.Verify}, {"pages", p.Pages}, {"hosts", p.Hosts}, {"restore", p.Restore}, {"first_ack", p.FirstAck}, {"serving", p.Serving},
		{"recovered", p.Recovered}, {"census", p.Census}, {"member_loss", p.MemberLoss}, {"total", p.Total},
	} {
		if phase.ms > 0 {
			m.set("phase_seconds", "Duration of each rehearsal phase; recovered lasts from the start of the fetch until all members serve the same data.",
				inSeconds(phase.ms), "phase", phase.name)
		}
	}
	for _, f := range r.Findings {
		m.flag("check_held", "1 if the check passed, 0 if it failed or was inconclusive.", f.Verdict == harness.Held, "check", f.Check)
	}
	return m.write(w)
}

// BrokenRehearsalMetrics writes the metrics of a rehearsal that ended without a verdict.
func BrokenRehearsalMetrics(w io.Writer, source string, began time.Time, before []byte) error {
	m := newExposition("rehearsal", "source", readable(source))
	m.lastRun(began, false, before)
	m.setVerdict("broke")
	return m.write(w)
}

// readable converts text to valid UTF-8, as label values require.
func readable(text string) string { return strings.ToValidUTF8(text, "\uFFFD") }

func unixSeconds(t time.Time) float64 { return inSeconds(t.UnixMilli()) }

// lastRun sets whether the rehearsal passed, and when one last did.
func (p *exposition) lastRun(began time.Time, held bool, before []byte) {
	p.set("last_run_timestamp_seconds", "When the last rehearsal began.", unixSeconds(began))
	p.flag("success", "1 if the last rehearsal passed.", held)
	at := unixSeconds(began)
	if !held {
		at = p.earlier(lastSuccess, before)
	}
	if at > 0 {
		p.set(lastSuccess, "When the last successful rehearsal began.", at)
	}
}

// setVerdict sets the verdict of a rehearsal.
func (p *exposition) setVerdict(verdict string) {
	for _, v := range []string{"held", "violated", "inconclusive", "broke"} {
		p.flag("verdict", "1 for the verdict of the last rehearsal; broke means that the snapshot was unreachable or firedrill itself failed.",
			v == verdict, "verdict", v)
	}
}

// earlier is the value that a gauge without further labels had in an earlier
// exposition of the same source; 0 if it cannot be read or has no such gauge.
func (p *exposition) earlier(name string, before []byte) float64 {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(before))
	if err != nil {
		return 0 // not a file of ours
	}
	for _, m := range families["firedrill_"+p.subsystem+"_"+name].GetMetric() {
		if labels := m.GetLabel(); len(labels) == 1 && p.labelled(labels[0]) {
			return m.GetGauge().GetValue()
		}
	}
	return 0
}

func (p *exposition) labelled(l *dto.LabelPair) bool {
	return l.GetName() == p.label && l.GetValue() == p.of
}
