package reports

import (
	"math"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// linesOf returns the measurements of both drills side by side: those of the applications, and then etcd's in chronological order.
func linesOf(team, book Report) []Line {
	t := compared{team}
	b := compared{book}
	nobody := "nobody noticed"
	if _, struck := team.Moments[string(harness.Struck)]; !struck {
		nobody = "no fault was injected"
	}
	undecided := "nobody changed anything"
	if team.GameDay.Noticed == nil {
		undecided = nobody
	}
	return append(applicationLines(t, b), []Line{
		lineOf(DetectionFigure, Milliseconds, t.people(team.GameDay.Detection, nobody), b.phase(book.Phases.Detection, "no probe failed")),
		lineOf(DecisionFigure, Milliseconds, t.people(team.GameDay.Decision, undecided), Value{Absent: "a scripted procedure needs no decision"}),
		lineOf(FetchFigure, Milliseconds, t.phase(team.Phases.Fetch, noFetch), b.phase(book.Phases.Fetch, noFetch)),
		lineOf(RestoreFigure, Milliseconds, t.phase(team.Phases.Restore, noRestore), b.phase(book.Phases.Restore, noRestore)),
		lineOf(OutageFigure, Milliseconds, t.outage(), b.outage()),
		lineOf(GapsFigure, Times, t.gaps(), b.gaps()),
		lineOf(SpanFigure, Milliseconds, t.span(), b.span()),
		lineOf(FirstAckFigure, Milliseconds, t.people(team.GameDay.Recovery, noAck), b.phase(book.Phases.Recovered, noAck)),
		lineOf(RedundancyFigure, Milliseconds, t.people(team.GameDay.Redundancy, noRedundancy), b.phase(book.Phases.Redundancy, noRedundancy)),
		lineOf(LostWritesFigure, Times, t.lostWrites(), b.lostWrites()),
		lineOf(LostSpanFigure, Milliseconds, t.lostSpan(), b.lostSpan()),
		lineOf(CommandsFigure, Times, t.commands(), b.commands()),
	}...)
}

// applicationLines returns the lost records and the outage of each application of the game day.
func applicationLines(team, book compared) (lines []Line) {
	for _, app := range team.Applications {
		add := func(figure Figure, unit Unit, of func(compared, ApplicationFigures) Value) {
			value := func(c compared) Value {
				if a := lists.Find(c.ApplicationFigures(), func(a ApplicationFigures) bool { return a.Name == app.Name }); a != nil {
					return of(c, *a)
				}
				return Value{Absent: "the application was not checked"}
			}
			line := lineOf(figure, unit, value(team), value(book))
			line.Application = app.Name
			lines = append(lines, line)
		}
		if app.Records != nil {
			add(LostRecordsFigure, Times, compared.lostRecords)
		}
		add(OutageFigure, Milliseconds, compared.applicationOutage)
	}
	return lines
}

func (compared) lostRecords(a ApplicationFigures) Value {
	if a.Records == nil || a.Records.Unknown != "" {
		return Value{Absent: "the records were not compared"}
	}
	return Value{Is: new(a.Records.Lost)}
}

func (c compared) applicationOutage(a ApplicationFigures) Value {
	v := c.measured(a.Outage)
	v.AtLeast = a.AtLeast
	return v
}

const (
	noFetch      = "no backup was copied to a host"
	noRestore    = "no data directory was restored"
	noAck        = "the end of the outage was not observed"
	noGap        = "no gap longer than 250 ms"
	noRedundancy = "full redundancy was not observed"
	noCut        = "the data matches no single point in time"
)

func lineOf(figure Figure, unit Unit, team, book Value) Line {
	l := Line{Figure: figure, Unit: unit, Team: team, Book: book}
	a, ok := team.Net()
	b, ok2 := book.Net()
	if !ok || !ok2 || book.AtLeast {
		return l
	}
	l.Difference = new(a - b)
	if b > 0 {
		l.Ratio = new(math.Round(float64(a)/float64(b)*100) / 100)
	}
	return l
}

// compared extracts the values of a Comparison from one report.
type compared struct{ Report }

func (c compared) measured(is int64) Value { return Value{Is: &is, Unfit: len(c.Unfit) > 0} }

func (c compared) people(t *Time, absent string) Value {
	if t == nil {
		return Value{Absent: absent}
	}
	v := c.measured(t.Clock)
	v.LessPauses = t.LessPauses
	return v
}

// phase converts the duration of a phase to a Value. If the drill had pauses, the phase must start when the procedure starts.
func (c compared) phase(ms int64, absent string) Value {
	if ms == 0 {
		return Value{Absent: absent}
	}
	v := c.measured(ms)
	if began, ok := c.Moments[string(harness.ProcedureBegan)]; ok {
		c.pausesOf(&v, Gap{From: began, To: began + ms})
	}
	return v
}

// pausesOf sets v.LessPauses by subtracting the game day's pauses within the given periods.
func (c compared) pausesOf(v *Value, stretches ...Gap) {
	if c.GameDay == nil {
		return
	}
	paused := int64(0)
	for _, s := range stretches {
		paused += c.GameDay.Paused(s.From, s.To)
	}
	if paused > 0 {
		v.LessPauses = new(max(*v.Is-paused, 0))
	}
}

// unmeasured returns the reason why gaps in service could not be measured, or "".
func (c compared) unmeasured() string {
	_, struck := c.Moments[string(harness.Struck)]
	_, ran := c.Moments[string(harness.TrafficBegan)]
	switch {
	case c.OutageUnmeasured != "":
		return c.OutageUnmeasured
	case len(c.Gaps) == 0 && (!struck || !ran):
		return "no traffic ran after a fault"
	}
	return ""
}

func (c compared) outage() Value {
	if why := c.unmeasured(); why != "" {
		return Value{Absent: why}
	}
	if len(c.Gaps) == 0 {
		return Value{Absent: noGap}
	}
	v := c.measured(c.Phases.Outage)
	v.AtLeast = c.OutageOpen
	c.pausesOf(&v, c.Gaps...)
	return v
}

func (c compared) gaps() Value {
	if why := c.unmeasured(); why != "" {
		return Value{Absent: why}
	}
	v := c.measured(int64(len(c.Gaps)))
	v.AtLeast = c.OutageOpen
	return v
}

func (c compared) span() Value {
	v := c.outage()
	if v.Is == nil {
		return v
	}
	v = c.measured(c.Phases.OutageSpan)
	v.AtLeast = c.OutageOpen
	c.pausesOf(&v, Gap{From: c.Gaps[0].From, To: c.Gaps[len(c.Gaps)-1].To})
	return v
}

func (c compared) lostWrites() Value {
	if c.Loss == nil {
		return Value{Absent: noCut}
	}
	return c.measured(c.Loss.LostWrites)
}

func (c compared) lostSpan() Value {
	if c.Loss == nil {
		return Value{Absent: noCut}
	}
	return c.measured(c.Loss.LostSpan)
}

// commands counts what was typed since the fault, or the steps of a procedure, once for each
// host.
func (c compared) commands() Value {
	if c.GameDay == nil && c.Procedure.Outcome == "none" {
		return Value{Absent: "nobody did anything"}
	}
	struck := c.Moments[string(harness.Struck)]
	n := lists.Count(c.Steps, func(s Step) bool { return c.GameDay == nil || (s.By != "" && s.At >= struck) })
	return Value{Is: new(int64(n))}
}
