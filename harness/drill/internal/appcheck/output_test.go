package appcheck

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// faultAt is the second of a test from which its application answers as after the recovery.
const faultAt = 100

// printing returns a probe whose check prints these formats before and after the fault. %d is the second.
func printing(t *testing.T, before, after string, accepted ...string) *Probe {
	return probeOf(t, layout.Application{AcceptChanges: accepted}, func(second int, _ string) (harness.Output, error) {
		format := before
		if second >= faultAt {
			format = after
		}
		return harness.Output{Stdout: strings.ReplaceAll(format, "%d", fmt.Sprint(second))}, nil
	})
}

// strike waits for the application before the fault, and then until faultAt.
func strike(t *testing.T, p *Probe) {
	NewWithT(t).Expect(p.Await(t.Context(), harness.BeforeStrike, 0, time.Minute).Until).To(BeNumerically("<", 10*time.Second))
	p.Disturbed()
	<-time.After(faultAt*time.Second - p.recorder.Now() - interval/2)
}

func TestChangesOfTheOutputAreToldApart(t *testing.T) {
	const changed, unsteady, accepted = harness.OutputChanged, harness.OutputUnsteady, harness.OutputAccepted
	for _, c := range []struct {
		before, after string
		accepted      []string
		want          harness.ApplicationChangeKind
	}{
		{"500 paid orders\n", "500  paid orders", nil, ""},
		{"500 paid orders", "0 paid orders", nil, changed},
		{"500 paid orders", "", nil, changed},
		{"ok", "ok degraded", nil, changed},
		{"primary pg-1", "primary pg-2", nil, changed},
		{"primary pg-1 has 500", "primary pg-2 has 500", []string{"primary *"}, accepted},
		{"primary pg-1 has 500", "primary pg-2 has 0", []string{"primary *"}, changed},
		{"primary pg-1", "primary pg-1 pg-2", []string{"primary *"}, changed},
		{"primary pg-1", "primary none", []string{"primary pg-*"}, changed},
		{`{"time":%d,"paid":500,"ok":1}`, `{"time":%d,"paid":500,"ok":1}`, []string{`"time":*,`}, accepted},
		{`{"time":%d,"paid":500,"ok":1}`, `{"time":%d,"paid":0,"ok":1}`, []string{`"time":*,`}, changed},
		{"%d visits (500 paid)", "%d visits (500 paid)", []string{"* visits ("}, accepted},
		{"%d visits, 500 paid", "%d visits, 500 paid", nil, unsteady},
		{"%d visits, 500 paid", "%d visits, 0 paid", nil, changed},
		{"up", "up since %d", nil, changed},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := printing(t, c.before, c.after, c.accepted...)
			strike(t, p)
			var got harness.ApplicationChangeKind
			if change := p.Await(t.Context(), harness.AfterRecovery, 0, time.Minute).Change; change != nil {
				got = change.Kind
			}
			NewWithT(t).Expect(got).To(Equal(c.want), "%+v", c)
		})
	}
}

func TestAChangeLateInALongOutputIsQuotedWithoutPasswords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		long := strings.Repeat("table ok ", 50) + "made-up-secret "
		p := printing(t, long+"500 paid", long+"0 paid")
		strike(t, p)
		NewWithT(t).Expect(p.Await(t.Context(), harness.AfterRecovery, 0, time.Minute).Change).To(And(
			HaveField("From", And(HaveSuffix(" 500 paid"), Not(ContainSubstring("made-up-secret")))), HaveField("To", HaveSuffix(" 0 paid")),
		))
	})
}

func TestAnOutputThatComesBackIsNoChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := probeOf(t, layout.Application{}, func(second int, _ string) (harness.Output, error) {
			if faultAt <= second && second < faultAt+30 {
				return harness.Output{Stdout: "0 replicas"}, nil
			}
			return harness.Output{Stdout: "2 replicas"}, nil
		})
		strike(t, p)
		NewWithT(t).Expect(p.Await(t.Context(), harness.AfterRecovery, 0, time.Minute).Change).To(BeNil())
	})
}

func TestAMistypedAcceptedChangeIsAProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := printing(t, "primary pg-1", "", "primary *", "primray *")
		strike(t, p)
		NewWithT(t).Expect(p.VerifyAcceptedChanges()).To(Equal(`"primray *" in accept-changes is not part of the output of its check, "primary pg-1"`))
	})
}
