package scenarios_test

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// victimCases strike other hosts than the default. Their seed makes m1 the leader.
func victimCases() (cases []drillCase) {
	const lucky = "../../../scenarios/testdata/lucky/"
	for _, d := range []struct {
		realDrill
		struck []string
		line   int // of the cause
	}{
		{realDrill{name: "first host lost", scenario: "member-lost", runbook: replaceLost}, []string{"m1"}, 0},
		{realDrill{name: "second host survives", scenario: "quorum-lost", runbook: "force-new-cluster.sh", flags: "--arg {survivor} --expect-loss survivor={survivor}"}, []string{"m1", "m3"}, 0},
		{realDrill{name: "asks the first host", scenario: "member-lost", runbook: lucky + "asks-first-host.sh", catches: "procedure-completed"}, []string{"m1"}, 11},
		{realDrill{name: "wipes the survivor", scenario: "quorum-lost", runbook: lucky + "first-host-survives.sh", catches: "procedure-completed"}, []string{"m1", "m3"}, 10},
		{realDrill{name: "backups on the first host", scenario: "quorum-lost", cluster: "testdata/local-backups", runbook: "restore.sh", catches: "backup-survives"}, []string{"m1", "m3"}, 0},
	} {
		d.cluster, d.flags = cmp.Or(d.cluster, "systemd"), d.flags+" --victim m1 --seed 3"
		c := d.asCase().expecting(func(report reports.Report) {
			d.expect(report)
			Expect(report.Strikes).To(HaveExactElements(HaveField("Hosts", ConsistOf(d.struck))))
			Expect(report.Victims).To(And(HaveField("Hosts", d.struck), HaveField("Leader", "m1")))
			if d.line > 0 {
				Expect(report.Cause).To(HaveField("Line", d.line), "%s", explain(report))
			}
		})
		c.kind = "victim"
		cases = append(cases, c)
	}
	return cases
}

func TestEachChoiceOfVictimsDiffers(t *testing.T) {
	varied := []string{"quorum-lost", "member-lost", "member-corrupt", "addresses-changed", "member-unstartable"}
	for _, disaster := range scenarios.Disasters() {
		for _, members := range []int{3, 5} {
			s, want := disaster.WithMembers(members), 1
			if slices.Contains(varied, s.Name) {
				want = members
			}
			strikes := map[string]bool{}
			for _, v := range s.Choices {
				strikes[asJSON(t, s.WithVictims(v).Break)] = true
			}
			if len(s.Choices) != want || len(strikes) != want {
				t.Errorf("%s with %d members: got %d choices with %d different strikes, want %d", s.Name, members, len(s.Choices), len(strikes), want)
			}
		}
	}
}

func TestChecksFollowTheVictims(t *testing.T) {
	for name, want := range map[string]string{"member-lost": "m2 m1,m3,m4", "quorum-lost": "m1,m3 m2 m2,m4,m5"} {
		s := named(name)
		s = s.WithVictims(s.Choices[1])
		text := asJSON(t, slices.Concat(s.Premises, s.Promises))
		NewWithT(t).Expect(regexp.MustCompile(`m\d(,m\d)*`).FindAllString(text, -1)).To(Equal(strings.Fields(want)), text)
	}
}

func asJSON(t *testing.T, value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
