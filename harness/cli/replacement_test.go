package cli

import (
	"fmt"
	"strings"
	"testing"
)

// onSystemd are the flags of a runbook on the built-in cluster.
const onSystemd = " --cluster systemd --runbook ../../fixtures/runbooks/real/do-nothing.sh"

func TestEachReplacementGetsItsOwnDrills(t *testing.T) {
	for line, want := range map[string]string{
		"member-lost": "[] ; ",
		"member-lost --replacement booted,none,booted":                 "[] booted; [] none; ",
		"quorum-lost --replacement new --victim each":                  "[m2 m3] new; [m1 m3] new; [m1 m2] new; ",
		"member-lost --members 5 --victim m5,m2 --replacement empty":   "[m2 m5] empty; ",
		"quorum-lost --members 5 --victim m1,m3,m5 --replacement none": "[m1 m3 m5] none; ",
	} {
		s, code := withDisasters(t, "run "+line+onSystemd)
		got := ""
		for _, o := range s.options {
			got += fmt.Sprintf("%v %s; ", o.Victims, o.Replacement)
			rerun := strings.Join(o.Flags, " ")
			if o.Replacement != "" && (strings.Count(rerun, "--replacement") != 1 || !strings.Contains(rerun, "--replacement "+string(o.Replacement))) {
				t.Errorf("%s: got the flags %s, want one --replacement %s", line, rerun, o.Replacement)
			}
		}
		if code != exitHeld || got != want {
			t.Errorf("%s: got exit %d and %q, want %q\n%s", line, code, got, want, &s.stderr)
		}
	}
}

func TestImpossibleReplacementsAndRequirementsStartNothing(t *testing.T) {
	for line, want := range map[string]string{
		"member-lost --replacement boot":                        "booted",
		"member-lost --replacement ,":                           "contains no kind",
		"data-lost --replacement booted":                        "use it with member-lost or quorum-lost",
		"quorum-lost --members 1 --replacement none":            "no host would be left",
		"member-lost --replacement none --twice":                "do not come back under their names",
		"member-lost --replacement new --on m3":                 "cannot run on m3",
		"member-lost --replacement none --on {replacement}":     "has no value",
		"member-lost --replacement none --arg {replacement}":    "{replacement}",
		"member-lost --replacement none --expect-members m1,m3": "the cluster's hosts are m1",
		"data-lost --arg {replacement-address}":                 "{replacement-address}",
		"member-lost --members 5 --victim m1,m2,m3":             "choose quorum-lost",

		"quorum-lost --replacement none --complication all --require-recovery host-unreachable": "only one host is left",

		"member-lost --require-recovery host-unreachable":               "add --complication host-unreachable",
		"member-lost --complication disk-full --require-recovery flood": "unknown complication",
	} {
		s, code := withDisasters(t, "run "+line+onSystemd)
		if code != exitBroke || len(s.options) > 0 || !strings.Contains(s.stderr.String(), want) {
			t.Errorf("%s: got exit %d and %s, want a refusal with %q", line, code, &s.stderr, want)
		}
	}
}

func TestAPlanChoosesReplacementsAndRequiresRecoveries(t *testing.T) {
	enterExample(t)
	const plan = `cluster: ../cluster
disasters:
  member-lost:
    runbook: restore.sh
    replacement: [prepared, none]
  data-lost:
    runbook: restore.sh
    complication: [backup-missing, backup-damaged]
    require-recovery: backup-damaged
`
	const common = " --cluster ./cluster --runbook runbooks/restore.sh --strict=true"
	const dataLost = "data-lost" + common + "\n" +
		"data-lost" + common + " --complication backup-missing\n" +
		"data-lost" + common + " --complication backup-damaged --require-recovery backup-damaged\n"
	for flags, want := range map[string]string{
		"":                  "member-lost" + common + " --replacement prepared\nmember-lost" + common + " --replacement none\n" + dataLost,
		"--replacement new": "member-lost" + common + " --replacement new\n" + dataLost,
	} {
		if got := drillsOfPlan(t, plan, flags); got != want {
			t.Errorf("with %q: got\n%swant\n%s", flags, got, want)
		}
	}
}
