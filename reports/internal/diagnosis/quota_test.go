package diagnosis

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestACauseNamesBothQuotas(t *testing.T) {
	for check, procedure := range map[string]func(*harness.Evidence){
		"space-freed":         func(ev *harness.Evidence) { ev.Procedure.Completed = true },
		"procedure-completed": func(ev *harness.Evidence) { ev.Procedure.Refused = "no member is above 80%" },
	} {
		ev := &harness.Evidence{
			ReducedQuotas: []harness.ReducedQuota{{Host: "m1", Configured: 2 << 30, Reduced: 60 << 20}},
			After:         []harness.MemberView{{Host: "m1", DBSize: 60 << 20, DBInUse: 60 << 20}},
		}
		procedure(ev)
		cause := Find(ev, []harness.Finding{{Check: check, Kind: harness.Promise, Verdict: harness.Violated}}, nil)
		NewWithT(t).Expect(cause).To(HaveField("Text", MatchRegexp(`quota of 60\S* MiB instead of the configured 2\S* GiB`)), check)
	}
}
