package lack

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

// OfRunbook returns a runbook's missing dependencies, once for each host and source location. It marks those as fatal that the
// recovery may have needed.
func OfRunbook(trace *harness.RunbookTrace, steps []harness.StepRecord) (lacks []harness.Lack) {
	if trace == nil || len(trace.Shells) == 0 {
		return nil
	}
	first := trace.Shells[0]
	fatal := confirmed(causes(trace, first))
	if len(fatal) > 0 { // otherwise the runbook had failed before the other shells did
		for _, shell := range trace.Shells[1:] {
			fatal = append(fatal, confirmed(causes(trace, shell))...)
		}
	}

	for _, s := range fatal {
		if location.Parse(s.Missing.Place).Innermost().Line == 0 {
			s.Missing.Place = cmp.Or(trace.FailedAt, s.Missing.Place)
		}
		s.Missing.Fatal = true
		lacks = addLack(s, lacks)
	}

	for _, s := range confirmed(trace.Sightings) {
		if s.Probe {
			continue
		}
		locksOut := s.Missing.Kind == harness.LacksLogin && !first.Failed
		if locksOut || slices.ContainsFunc(trace.Sightings, func(later harness.Sighting) bool { return wouldHaveCreated(s, later) }) {
			s.Missing.Fatal = true
		} else if len(fatal) == 0 && mayHaveNeeded(s, first, steps) {
			s.Missing.Fatal = true
			s.Missing.WentOn = true
		}
		lacks = addLack(s, lacks)
	}
	return lacks
}

// confirmed returns the sightings of dependencies that the user's machines may have, with normalized names.
func confirmed(seen []harness.Sighting) (lacks []harness.Sighting) {
	for _, s := range seen {
		if s.Confirmed != nil {
			s.Missing = *s.Confirmed
			lacks = append(lacks, s)
		}
	}
	return lacks
}

// addLack appends a missing dependency to the list, unless it is a duplicate. A fatal duplicate replaces an entry that is not
// fatal.
func addLack(s harness.Sighting, lacks []harness.Lack) []harness.Lack {
	at := slices.IndexFunc(lacks, func(l harness.Lack) bool {
		isPullOfImage := l.Kind == harness.LacksImage && s.Missing.Name == fromRegistry
		nameFits := l.Name == s.Missing.Name || isPullOfImage
		hostFits := l.Host == s.Missing.Host || s.Printed
		placeFits := l.Place == s.Missing.Place || s.Missing.Place == "" || s.Probe
		return nameFits && hostFits && placeFits
	})
	if at < 0 {
		return append(lacks, s.Missing)
	}
	if s.Missing.Fatal && !lacks[at].Fatal {
		lacks[at] = s.Missing
	}
	return lacks
}
