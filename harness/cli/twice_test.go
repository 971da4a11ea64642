package cli

import (
	"strings"
	"testing"
)

func TestAPlanRunsTwiceExceptItsComplications(t *testing.T) {
	enterExample(t)
	plan := "twice: true\n" + strings.Replace(samplePlan, "rate: 60", "twice: false", 1)
	for _, c := range []struct {
		plan, flags string
		want        int
	}{
		{"twice: true\n" + samplePlan, "", 2},
		{samplePlan, "--twice", 2},
		{plan, "", 1},
		{plan, "--twice=false", 0},
	} {
		got := drillsOfPlan(t, c.plan, c.flags)
		if strings.Count(got, "\n") != 3 || strings.Count(got, " --twice\n") != c.want || strings.Count(got, "--twice") != c.want {
			t.Errorf("%q: got\n%swant three drills, %d of them with --twice", c.flags, got, c.want)
		}
	}
}

func TestTwiceIsRefusedWhereItCannotWork(t *testing.T) {
	enterExample(t)
	const own = "run quorum-lost --twice --cluster systemd --runbook runbooks/restore.sh "
	for line, want := range map[string]string{
		"run held --twice":                    "--twice requires --cluster, because the disaster can be repeated only in system containers\nhint: add --cluster",
		"manifest run held -- --twice":        "--twice requires system containers, which cannot run in a pod",
		own + "--complication backup-damaged": "--twice cannot be combined with",
		own + "--interrupt 2":                 "--twice cannot be combined with",
		own + "--expect-members m1":           "requires 3 members, but the recovery is expected to leave only m1",
	} {
		s, code := withDisasters(t, line)
		if got := s.stderr.String(); code != exitBroke || len(s.options) > 0 || !strings.Contains(got, want) {
			t.Errorf("%s: got exit %d after %d drills, and %s; want a refusal with %q", line, code, len(s.options), got, want)
		}
	}
}
