package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// nextCommand returns the most urgent command. The cluster comes before the drills, because its update outdates them.
func (s *Status) nextCommand() string {
	p := s.plan
	gameDay := "firedrill gameday --plan " + words.Quote(p.Path)
	rehearsal := p.command("rehearse")
	if p.Backups == "" && s.Rehearsal.run != nil {
		rehearsal = "firedrill rehearse " + words.Quote(s.Rehearsal.run.Rehearsal.Source.Location) + " --plan " + words.Quote(p.Path)
	}

	switch {
	case s.ClusterDiff.State == Failed && !s.lastDiff().WasUpdate:
		return p.command("cluster diff --update")
	case s.ClusterDiff.isOpen(), s.awaitsRegeneration():
		return p.command("cluster diff")
	case slices.ContainsFunc(s.Drills, Row.isOpen):
		return s.testCommand()
	case s.Rehearsal.isOpen():
		return rehearsal
	case s.RestoreTime.isOpen(), s.RecoveryPoint.isOpen():
		return p.command("policy")
	case s.GameDay.isOpen():
		return gameDay
	case len(p.Outdated) > 0:
		first := p.Outdated[0]
		return fmt.Sprintf("firedrill runbook new %s %s --cluster %s", first.Disaster, words.Quote(first.Runbook+".new"), words.Quote(p.Cluster))
	case p.HasNodes && s.isDue(s.ClusterDiff):
		return p.command("cluster diff")
	case p.Backups != "" && s.isDue(s.Rehearsal):
		return rehearsal
	case slices.ContainsFunc(s.Drills, s.isDue):
		return p.command("test")
	case p.Measured != "" && (s.RestoreTime.run == nil || s.RestoreTime.State != Passed):
		return p.command("policy")
	case s.GameDay.State == NeverRun, s.GameDay.Ignored:
		return gameDay
	}
	return p.command("report record "+s.quotedLocations()) + " >record.html"
}

// awaitsRegeneration reports whether the last cluster diff named runbooks to regenerate, and no drill has run since. Another diff
// prints the commands for them.
func (s *Status) awaitsRegeneration() bool {
	diff := s.lastDiff()
	return len(diff.Regenerate) > 0 && !slices.ContainsFunc(s.Drills, func(r Row) bool { return r.Time.After(diff.Time) })
}

// isDue reports whether a row has not passed within the last week.
func (s *Status) isDue(r Row) bool { return r.State != Passed || s.Time.Sub(r.Time) > 7*24*time.Hour }

// testCommand returns the command for the disasters that failed, or else for all that are not proven.
func (s *Status) testCommand() string {
	disasters := func(matches func(Row) bool) (names []string) {
		for _, row := range s.Drills {
			if matches(row) {
				names = append(names, row.Disaster)
			}
		}
		return slices.Compact(names)
	}

	chosen := disasters(func(r Row) bool { return r.State == Failed })
	if len(chosen) == 0 {
		chosen = disasters(Row.isOpen)
	}
	if len(chosen) == len(disasters(func(Row) bool { return true })) {
		return s.plan.command("test")
	}
	return s.plan.command("test " + strings.Join(chosen, " "))
}

func (s *Status) quotedLocations() string {
	var quoted []string
	for _, location := range s.stored.Locations {
		quoted = append(quoted, words.Quote(location))
	}
	return strings.Join(quoted, " ")
}

func (p *Plan) command(arguments string) string {
	if p.Path != planfile.Name {
		arguments += " --plan " + words.Quote(p.Path)
	}
	return "firedrill " + arguments
}
