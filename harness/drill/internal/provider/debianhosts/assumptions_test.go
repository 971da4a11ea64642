package debianhosts

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestWhatTheNodesLackIsAssumed(t *testing.T) {
	p := New(sitetest.Build(t, 0, sitetest.New("m1")).Site, &layout.Cluster{Members: []layout.Member{
		{Hostname: "a", System: layout.System{Sudo: layout.SudoPassword, Missing: []string{"crictl", "ctr"}}},
		{Hostname: "b", System: layout.System{Sudo: layout.SudoMissing}},
		{Hostname: "c"},
	}})
	p.recordDepartures()
	NewWithT(t).Expect(p.site.Recorder.Evidence().Assumptions).To(ConsistOf(
		"passwordless sudo, which you do not have on a and b",
		"crictl, which you do not have on a",
	))
}

func TestKeysThatOutliveEveryHostAreAssumed(t *testing.T) {
	for isTotal, want := range map[bool]string{true: "in /etc/firedrill on new machines", false: "the CA's key"} {
		g := NewWithT(t)
		p := providerOf(t, layout.Member{Host: "m1", ClientURL: "https://db-1:2379"})
		p.layout.TotalLoss = isTotal
		g.Expect(p.layout.Lose([]string{"m1"}, harness.ReplacementEmpty)).To(Succeed())
		p.recordWhatSurvivesTotalLoss()
		g.Expect(p.site.Recorder.Evidence().Assumptions).To(ContainElement(ContainSubstring(want)))
	}
}

func TestAScriptBeforeTheStartIsAssumedToSetUpNothing(t *testing.T) {
	g := NewWithT(t)
	p := providerOf(t, layout.Member{Host: "m1", HasPreStartScript: true})
	p.recordDepartures()
	g.Expect(p.startsEmptyFirst()).To(BeFalse())
	g.Expect(p.site.Recorder.Evidence().Assumptions).To(ContainElement(ContainSubstring("sets up no users")))
	g.Expect(p.site.Recorder.Evidence().Limitations).To(ConsistOf(And(
		HaveField("PreventsPass", false), HaveField("Terms", ContainElement("etcdserver: user name not found")))))
}

func TestNoAuthenticationIsAssumedUnlessItIsEnabled(t *testing.T) {
	for name, c := range map[string]struct {
		member layout.Member
		auth   *layout.Auth
		want   bool
	}{
		"start script":            {layout.Member{HasStartScript: true}, nil, true},
		"script before the start": {layout.Member{HasPreStartScript: true}, nil, true},
		"entrypoint":              {layout.Member{Container: &layout.Container{HasEntrypoint: true}}, nil, true},
		"declared or adopted":     {layout.Member{HasStartScript: true}, &layout.Auth{}, false},
		"only etcd":               {layout.Member{Container: &layout.Container{}}, nil, true},
	} {
		c.member.Host = "m1"
		p := providerOf(t, c.member)
		p.layout.Auth = c.auth
		p.site.Recorder.AddLimitation(harness.Limitation{Reason: "an unrelated limitation"})
		if err := p.BeforeStrike(t.Context()); err != nil {
			t.Fatal(err)
		}
		assumed := strings.Join(p.site.Recorder.Evidence().Assumptions, "; ")
		if strings.Contains(assumed, "no authentication") != c.want {
			t.Errorf("%s: assumed %q, want no authentication: %v", name, assumed, c.want)
		}
	}
}

func TestTheVersionOfTheHostsDockerIsAssumed(t *testing.T) {
	g := NewWithT(t)
	h := sitetest.New("m1")
	h.Answers = func(string) (harness.Output, error) {
		return harness.Output{Stdout: "Docker version 20.10.24+dfsg1, build 5d6db84\n"}, nil
	}
	p := New(sitetest.Build(t, 0, h).Site, &layout.Cluster{})
	g.Expect(p.recordDockerVersion(t.Context())).To(Succeed())
	g.Expect(p.site.Recorder.Evidence().Assumptions).To(BeEmpty())

	p.layout.Dockerd = &layout.Dockerd{}
	g.Expect(p.recordDockerVersion(t.Context())).To(Succeed())
	g.Expect(p.site.Recorder.Evidence().Assumptions).To(ConsistOf("Docker 20.10.24+dfsg1"))
}
