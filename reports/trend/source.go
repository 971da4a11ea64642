package trend

import (
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Source is a file of runs.
type Source struct {
	Name      string    `json:"name"`
	Started   time.Time `json:"started"` // the first run
	Firedrill string    `json:"firedrill_version"`
	Etcd      string    `json:"etcd_version"`
	CPUs      int       `json:"cpus,omitempty"`
	Runs      int       `json:"runs"`
	Counted   int       `json:"counted"` // runs without an internal error, unreliable timing or an inconclusive verdict
	// Unrecovered is the number of counted runs that did not recover, and so have no recovery time.
	Unrecovered int `json:"unrecovered"`

	figures  map[Subject]map[policy.Phase][]float64
	outcomes map[Subject]outcome
	under    conditions
}

// Read reads a file: results of sweeps, reports of drills and of rehearsals, one after
// the other. A file without a run is an error, and so is any other document.
func Read(name string, text []byte) (Source, error) {
	s := Source{Name: name, figures: map[Subject]map[policy.Phase][]float64{}, outcomes: map[Subject]outcome{}, under: conditions{}}
	err := document.Read(text, func(d document.Document) error {
		switch {
		case d.Sweep != nil:
			s.sweep(*d.Sweep)
		case d.Rehearsal != nil:
			s.rehearsal(*d.Rehearsal)
		default:
			s.drill(*d.Drill)
		}
		return nil
	})
	if err == nil && s.Runs == 0 {
		err = errors.New("no runs found")
	}
	if err != nil {
		return Source{}, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}

func (s *Source) sweep(r policy.Result) {
	s.Firedrill = r.Firedrill
	s.Etcd = r.Etcd
	s.CPUs = r.Machine.CPUs
	s.under.sweep(r)
	for _, run := range r.RequestedRuns() {
		s.add(Subject{Kind: Drills, Procedure: run.Procedure, Runtime: r.Runtime, Members: run.Members, Size: run.Size, ValueSize: run.ValueSize}, run, sweptUnrecovered(run))
	}
}

func (s *Source) drill(r reports.Report) {
	s.Firedrill = r.Firedrill
	s.Etcd = r.EtcdVersion
	s.CPUs = r.CPUs
	s.under.drill(r)
	s.add(drilled(r), policy.Plan{}.NewRun(policy.Point{}, 1, r, 0), drillUnrecovered(r))
}

// rehearsal takes a rehearsal's measurements, also if the backup was too old: that does not
// change how long a restore takes.
func (s *Source) rehearsal(r reports.Rehearsal) {
	s.Firedrill = r.Firedrill
	s.Etcd = r.EtcdVersion
	s.CPUs = r.Machine.CPUs
	s.under.note(condition{what: etcd}, r.EtcdVersion)
	s.under.machine(r.Machine)
	run := policy.Run{Started: r.Started, Verdict: r.Verdict, Phases: map[policy.Phase]int64{}}
	unrecovered := rehearsalUnrecovered(r)
	if r.Phases.Recovered == 0 { // an incomplete restore has no restore time
		if !unrecovered {
			run.Verdict = harness.Inconclusive
		}
		s.add(rehearsed(r), run, unrecovered)
		return
	}
	for phase, ms := range map[policy.Phase]int64{policy.RestoreHost: r.Phases.Restore, policy.Ack: r.Phases.FirstAck, Serving: r.Phases.Serving, Recovered: r.Phases.Recovered} {
		if ms > 0 {
			run.Phases[phase] = ms
		}
	}
	s.add(rehearsed(r), run, false)
}

func (s *Source) add(of Subject, run policy.Run, unrecovered bool) {
	s.Runs++
	if s.Started.IsZero() || run.Started.Before(s.Started) {
		s.Started = run.Started
	}
	if s.figures[of] == nil {
		s.figures[of] = map[policy.Phase][]float64{}
	}
	if !run.Counts() {
		return
	}
	so := s.outcomes[of]
	so.counted++
	s.Counted++
	if unrecovered {
		so.unrecovered++
		s.Unrecovered++
	}
	s.outcomes[of] = so
	if ms := run.RecoveryTime(); ms > 0 {
		s.figures[of][recoveryTime] = append(s.figures[of][recoveryTime], float64(ms))
	}
	for _, phase := range of.Kind.phases() {
		if ms, seen := run.Phases[phase]; seen {
			s.figures[of][phase] = append(s.figures[of][phase], float64(ms))
		}
	}
}
