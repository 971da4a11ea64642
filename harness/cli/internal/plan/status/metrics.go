package status

import (
	"io"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// WriteMetrics writes the status in the Prometheus text format. A status with only Plan and Time reports that it is not ready.
func (s *Status) WriteMetrics(w io.Writer) error {
	registry := prometheus.NewRegistry()
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		opts := prometheus.GaugeOpts{Name: "firedrill_status_" + name, Help: help, ConstLabels: prometheus.Labels{"plan": oneLine(s.Plan)}}
		vector := prometheus.NewGaugeVec(opts, labels)
		registry.MustRegister(vector)
		return vector
	}
	set := func(name, help string, value float64) { gauge(name, help).WithLabelValues().Set(value) }
	setRows := func(kind string, rows []Row) {
		state := gauge(kind+"_state", "1 for the state of each "+kind+".", kind, "state")
		began := gauge(kind+"_timestamp_seconds", "When the last run of each "+kind+" began.", kind)
		took := gauge(kind+"_recovery_seconds", "The recovery time that each "+kind+" measured.", kind)
		for _, row := range rows {
			name := oneLine(row.Name)
			for _, possible := range states {
				state.WithLabelValues(name, string(possible)).Set(oneIf(row.State == possible))
			}
			if !row.Time.IsZero() {
				began.WithLabelValues(name).Set(float64(row.Time.Unix()))
			}
			if row.RecoveryTime > 0 {
				took.WithLabelValues(name).Set(duration(row.RecoveryTime).Seconds())
			}
		}
	}

	set("ready", "1 if every planned drill and every required check has a current pass.", oneIf(s.Verdict == harness.Held))
	set("timestamp_seconds", "When the status was computed.", float64(s.Time.Unix()))
	if s.plan != nil {
		lost := gauge("application_lost_records", "The most records that each application lost in a drill.", "application")
		changed := gauge("application_output_changed", "1 if a drill changed the output of an application's check, unless that is accepted.", "application")
		down := gauge("application_outage_seconds", "The longest outage of each application; a lower bound if it did not recover.", "application")
		for _, a := range s.Applications {
			name := oneLine(a.Name)
			if a.Records != nil && a.Records.Unknown == "" {
				lost.WithLabelValues(name).Set(float64(a.Records.Lost))
			}
			changed.WithLabelValues(name).Set(oneIf(a.Changed != nil && a.Changed.Kind != harness.OutputAccepted))
			down.WithLabelValues(name).Set(duration(a.Outage).Seconds())
		}
		setRows("drill", s.Drills)
		setRows("check", s.checks())
		set("differences", "Differences between the drills and production.", float64(len(s.Differences)))
		set("missing_runs", "Runs that were deleted, or left no result.", float64(len(s.MissingRuns)))
		set("disasters_without_runbook", "Disasters for which the plan has no runbook.", float64(len(s.WithoutRunbook)))
		set("outdated_starters", "Runbooks that were generated from an older template.", float64(len(s.OutdatedStarters)))
	}

	families, err := registry.Gather()
	if err != nil {
		return err
	}
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return err
		}
	}
	return nil
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
