package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestEveryHazardOfAScenarioCanBeAccepted(t *testing.T) {
	for _, sc := range slices.Concat(scenarios.All(), scenarios.Disasters()) {
		_, ofRunbook := drill.RunbookChecks(sc)
		for _, hazard := range slices.Concat(sc.Hazards, ofRunbook) {
			if err := validateHazard(hazard.Name()); err != nil {
				t.Errorf("%s: got %v, want hazardNames to list the hazard", sc.Name, err)
			}
		}
	}
}

func TestAcceptedHazardsAddUpAndAreRepeatedToRunAgain(t *testing.T) {
	enterExample(t)
	plan := strings.NewReplacer("rate: 50", "accept-hazard: lease-terms-kept", "rate: 60", "accept-hazard: [caches-fresh]").Replace(samplePlan)

	got := drillsOfPlan(t, plan, "data-lost --accept-hazard backups-spread")
	expectTexts(t, got, "--accept-hazard lease-terms-kept --accept-hazard caches-fresh --accept-hazard backups-spread ")

	got = drillsOfPlan(t, plan, "--accept-hazard cache-fresh")
	expectTexts(t, got, "exit 3 after 0 drills", `--accept-hazard: there is no hazard "cache-fresh"`, "did you mean caches-fresh?")
}

func TestTheExampleIsStrictAndAcceptsOnlyUnavoidableHazards(t *testing.T) {
	enterExample(t)
	t.Setenv("FIREDRILL_ACCEPT_HAZARD", "revisions-unique") // no variable may accept a hazard

	s, code := withDisasters(t, "test")
	if code != exitHeld || len(s.options) == 0 {
		t.Fatalf("got exit %d after %d drills, want 0: %s", code, len(s.options), s.stderr.String())
	}
	for _, o := range s.options {
		var want []string
		if o.Batch.Scenario(o.Batch.Drill) == "quorum-lost" {
			want = append(want, "no-split-brain")
		}
		if !o.Strict || !slices.Equal(o.AcceptedHazards, want) {
			t.Errorf("got strict %t and the accepted hazards %q, want true and %q", o.Strict, o.AcceptedHazards, want)
		}
	}
}

func TestAPlanIsStrictUnlessItSaysOtherwise(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "config.yaml", "strict: false\n") // a plan overrides this file
	t.Setenv("FIREDRILL_CONFIG", "config.yaml")
	const plan = "cluster: ./cluster\ndisasters:\n  data-lost:\n    runbook: runbooks/restore.sh\n"
	for _, c := range []struct{ keys, flags, want string }{
		{"", "", "true"},
		{"", " --strict=false", "false"},
		{"strict: false", "", "false"},
		{"    strict: false", "", "false"},
		{"strict: false", " --strict", "true"},
	} {
		writeInput(t, planfile.Name, plan+c.keys)
		for _, command := range []string{"test", "gameday data-lost --plan firedrill.yaml"} {
			p.call(command+c.flags, exitHeld)
			p.same(fmt.Sprintf("strict of %q with %q", command+c.flags, c.keys), p.jobs[0].Options.Strict, c.want)
		}
	}
}
