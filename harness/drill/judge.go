package drill

import (
	"errors"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/stored"
	"github.com/etcd-firedrill/firedrill/harness/hardware"
	"github.com/etcd-firedrill/firedrill/reports"
)

// judge closes the books, stores the checks with the evidence, judges, and
// writes the report.
func (d *drill) judge() (reports.Report, error) {
	gaveUp := d.recorder.Evidence.Machine.GaveUp
	d.recorder.Evidence.Machine = d.machine.Finish(d.recorder.Dir)
	d.recorder.Evidence.Machine.GaveUp = gaveUp
	d.recorder.Evidence.Machine.FiguresFit = figuresFit(d.recorder.Evidence)
	d.machine = nil
	for _, list := range []struct {
		kind   harness.FindingKind
		checks []harness.Check
	}{{harness.Premise, d.scenario.Premises}, {harness.Promise, d.scenario.Promises}, {harness.Hazard, d.scenario.Hazards}} {
		for _, c := range list.checks {
			entry, err := check.Store(list.kind, c)
			if err != nil {
				return reports.Report{}, err
			}
			d.recorder.Evidence.Checks = append(d.recorder.Evidence.Checks, entry)
		}
	}
	if err := d.closeBooks(); err != nil {
		return reports.Report{}, err
	}
	if err := stored.Write(d.recorder.Dir, d.recorder.Evidence); err != nil {
		return reports.Report{}, err
	}
	report, err := stored.Rejudge(d.recorder.Dir, d.scratch())
	if err != nil {
		return reports.Report{}, err
	}
	if len(d.opts.Flags) > 0 && d.recorder.Evidence.Rerun == "" {
		report.Rerun = strings.Join(append([]string{d.plan.kind.command, d.scenario.Name}, d.opts.Flags...), " ")
	}
	if report.Picture, err = stored.Draw(d.recorder.Dir, d.scratch(), report); err != nil {
		return reports.Report{}, err
	}
	d.recorder.Say(harness.DrillEvent, "", "verdict: %s", report.Verdict)
	return report, stored.WriteReport(d.recorder.Dir, report)
}

// closeBooks closes the ledger, and holds every record that grew while others could
// reach it against what was written to it. Where one was altered there is no verdict.
func (d *drill) closeBooks() error {
	if err := d.ledger.Close(); err != nil {
		return err
	}
	if err := errors.Join(d.ledger.Intact(), d.recorder.Intact()); err != nil {
		return fmt.Errorf("close the books of the drill: %w\nhint: while a drill runs nobody may write in its directory; run it again", err)
	}
	return nil
}

// Rejudge judges the evidence in a drill's directory with the checks and
// parameters stored in it. It reads nothing else and changes nothing there.
// Damaged evidence is an error that names the file and the place in it.
func Rejudge(dir string) (reports.Report, error) { return stored.Rejudge(dir, "") }

// OpenEvidence opens what a drill left in its directory. done closes it and
// removes what was sorted meanwhile.
func OpenEvidence(dir string) (ev *harness.Evidence, done func() error, err error) {
	return stored.Open(dir, "")
}

// Judge runs the evidence's own checks over it.
func Judge(ev *harness.Evidence) (reports.Report, error) { return stored.Judge(ev) }

// figuresFit reports whether a busy machine left the figures right: it kept up from the strike until the
// cluster had settled, and its disk was never too slow.
func figuresFit(ev *harness.Evidence) bool {
	struck, began := ev.At(harness.Struck)
	settled, ended := ev.At(harness.Settled)
	m := ev.Machine
	return m.Unfit != "" && began && ended && m.FsyncWorst <= hardware.FsyncLimit && m.WorstStall(struck, settled) <= hardware.StallLimit
}
