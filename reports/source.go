package reports

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/diagnosis"
)

// Source is a file of a runbook, with the observations of its lines. It has the user's host names.
type Source struct {
	Name  string       `json:"name"`          // the file name, as in "restore.sh:12"
	Text  string       `json:"text"`          // with passwords masked
	Cut   bool         `json:"cut,omitempty"` // the file has more lines
	Lines []SourceLine `json:"lines,omitempty"`
}

// SourceLine is a line of a runbook that was seen to run.
type SourceLine struct {
	Line    int        `json:"line"`
	Took    int64      `json:"took_ms,omitempty"` // the total of all executions
	Exits   []LineExit `json:"exits,omitempty"`
	Effects []Effect   `json:"effects,omitempty"`
}

// LineExit is the result of a line on one host: that of its last failed change, or else that of its last run.
type LineExit struct {
	Host     string              `json:"host,omitempty"` // "": the workstation
	Outcome  harness.StepOutcome `json:"outcome"`
	ExitCode int                 `json:"exit_code"`
}

// sourceLines are the lines of a runbook that were seen to run, by file and number.
type sourceLines map[string]map[int]*SourceLine

// at returns the source lines in the call stack of a runbook location.
func (all sourceLines) at(place string) (lines []*SourceLine) {
	for _, frame := range harness.ParsePlace(place) {
		if file := all[frame.File]; file != nil && frame.Line > 0 {
			file[frame.Line] = cmp.Or(file[frame.Line], &SourceLine{Line: frame.Line})
			lines = append(lines, file[frame.Line])
		}
	}
	return lines
}

// exit records the latest result of a runbook location on a host.
func (all sourceLines) exit(place string, exit LineExit) {
	for _, l := range all.at(place) {
		if i := slices.IndexFunc(l.Exits, func(e LineExit) bool { return e.Host == exit.Host }); i >= 0 {
			l.Exits[i] = exit
		} else {
			l.Exits = append(l.Exits, exit)
		}
	}
}

func sourcesOf(ev *harness.Evidence, r Report) (sources []Source) {
	if len(ev.RunbookFile.Sources) == 0 {
		return nil
	}
	all := sourceLines{}
	for _, s := range ev.RunbookFile.Sources {
		all[s.Name] = map[int]*SourceLine{}
	}
	all.addExits(ev, r)
	all.addTimes(ev)
	placeOf := diagnosis.EffectPlaces(ev)
	for _, e := range ev.Effects {
		effect := effectOf(ev, r, e, placeOf(e))
		for _, l := range all.at(effect.Place) {
			l.Effects = append(l.Effects, effect)
		}
	}
	for _, s := range ev.RunbookFile.Sources {
		source := Source{Name: s.Name, Text: s.Text, Cut: s.Cut}
		for _, number := range slices.Sorted(maps.Keys(all[s.Name])) {
			source.Lines = append(source.Lines, *all[s.Name][number])
		}
		sources = append(sources, source)
	}
	return sources
}

func (all sourceLines) addExits(ev *harness.Evidence, r Report) {
	for _, s := range ev.Steps {
		if s.Kind != harness.StepBlock {
			all.exit(s.Place, LineExit{r.WithHostNames(s.Host), shownOutcome(s.Outcome, s.Tolerated), s.Output.ExitCode})
		}
	}
	for _, l := range ev.FailedLines {
		if l.ExitCode != 0 {
			all.exit(l.Place, LineExit{"", shownOutcome(harness.StepFailed, l.Tolerated), l.ExitCode})
		}
	}
	for _, f := range failuresOf(ev) { // a later success on the same line must not hide a failure
		exit := LineExit{r.WithHostNames(f.Host), harness.StepFailed, f.ExitCode}
		if f.Ignored {
			exit.Outcome = harness.StepIgnored
		}
		all.exit(f.Place, exit)
	}
}

// shownOutcome shows a failure that the script tolerates like one that a playbook ignores.
func shownOutcome(outcome harness.StepOutcome, tolerated bool) harness.StepOutcome {
	if tolerated {
		return harness.StepIgnored
	}
	return outcome
}

// addTimes gives each line the time during which one of its steps ran, or the time of the trace if that is longer.
func (all sourceLines) addTimes(ev *harness.Evidence) {
	took := map[*SourceLine]time.Duration{}
	busyUntil := map[*SourceLine]time.Duration{}
	for _, s := range slices.SortedStableFunc(slices.Values(ev.Steps), func(a, b harness.StepRecord) int { return cmp.Compare(a.At, b.At) }) {
		if s.Kind == harness.StepBlock {
			continue
		}
		for _, l := range all.at(s.Place) {
			took[l] += max(s.At+s.Took-max(s.At, busyUntil[l]), 0)
			busyUntil[l] = max(busyUntil[l], s.At+s.Took)
		}
	}
	for _, t := range ev.Runbook.Times {
		for _, l := range all.at(t.Place) {
			took[l] = max(took[l], t.Took)
		}
	}
	for l, d := range took {
		l.Took = wholeMS(d)
	}
}
