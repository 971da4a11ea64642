package cli

import (
	"context"
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

const (
	assumedEverywhere = "no authentication"
	assumedOfRestores = "a backup that the drill supplied"
	assumedOfStop     = "a timeout for the backup job"
)

// newAssumingApp returns an app whose drills have assumptions like those of a real plan. A complication stops the recovery.
func newAssumingApp(t *testing.T) *statusApp {
	s := newStatusApp(t)
	size := 8
	s.change = func(r *reports.Report) {
		size++
		r.Assumed = []string{assumedEverywhere, fmt.Sprintf("a database of only %d MiB", size)}
		switch {
		case r.Complication != nil:
			r.Complication.Outcome = reports.ComplicationStopped
			r.StoppedAt = &reports.Stop{Output: "the backup is damaged"}
			r.Unfit = []string{"timers were late"}
			r.Assumed = append(r.Assumed, assumedOfStop)
		case r.Scenario == "data-lost":
			r.Assumed = append(r.Assumed, assumedOfRestores)
		case r.Scenario == "member-lost":
			r.Assumed = append(r.Assumed, "a replacement for "+r.Victims.Hosts[0])
		}
	}
	return s
}

func TestAPlanListsItsCommonAssumptionsOnce(t *testing.T) {
	g := NewWithT(t)
	s := newAssumingApp(t)
	s.call("test --report all.json", exitHeld)

	before, after, _ := strings.Cut(s.stdout.String(), "16 drills: 16 passed\n")
	g.Expect(after).To(HaveSuffix(`
assumed in every drill that passed
  - no authentication
  - a database of only 9 MiB to 24 MiB
assumed in data-lost; data-lost, second time
  - a backup that the drill supplied
assumed in data-lost with backup-damaged
  - a timeout for the backup job
`))
	g.Expect(before).NotTo(Or(ContainSubstring(assumedEverywhere), ContainSubstring("a database")))
	g.Expect(before).To(MatchRegexp(`PASSED  member-lost \(m2 is lost\).*\n  assumed +a replacement for m2\n`))
	g.Expect(strings.Count(fileText(t, "all.json"), assumedEverywhere)).To(Equal(16))
}

func TestAPlanLosesNoAssumption(t *testing.T) {
	s := newAssumingApp(t)
	for _, flags := range []string{"", "--quiet", "--verbose", "--keep", "--repeat 2"} {
		s.call("test quota-exceeded "+flags, exitHeld)
		s.same("how often one drill names an assumption with "+flags, strings.Count(s.stdout.String(), assumedEverywhere), "1")
	}

	s.call("test data-lost quota-exceeded member-corrupt --json", exitHeld)
	s.same("whether JSON has a list", strings.Contains(s.stdout.String(), "assumed in"), "false")
}

func TestAnInterruptedPlanListsItsAssumptions(t *testing.T) {
	s := newAssumingApp(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	run := s.run
	s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		if sc.Name == "quorum-lost" {
			interrupt()
			return reports.Report{}, ctx.Err()
		}
		return run(ctx, rt, sc, o)
	}
	s.same("the exit code", s.execute(ctx, "test"), fmt.Sprint(exitBroke))
	expectTexts(t, s.stdout.String(), assumedEverywhere, assumedOfRestores, assumedOfStop)
}

func TestAnExpectedSafeStopTakesOneLine(t *testing.T) {
	g := NewWithT(t)
	s := newAssumingApp(t)
	s.call("test data-lost quota-exceeded", exitHeld)
	g.Expect(s.stdout.String()).To(And(
		MatchRegexp(`\ndrill 3 of 4: .*\nPASSED  data-lost with backup-damaged .*\ndrill 4 of 4`),
		MatchRegexp(`\n\ndata-lost with backup-damaged +stops safely: the backup is damaged\n\n`),
		Not(ContainSubstring("with complications")),
	))
}
