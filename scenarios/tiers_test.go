package scenarios_test

import (
	"os"
	"slices"

	. "github.com/onsi/ginkgo/v2"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// Every case has a drill on each of its hosts. fixtures/internal/shards selects the specs by their needs, and by these labels:
//
//	replay      judges a recording, in every run of `go test`
//	drill       runs a drill, in `make soak`
//	live        a drill of `make test-all`, and of CI unless it is slow
//	smoke       a drill of `make test`
//	recorded    a drill of `make recordings`
//	unrecorded  such a drill, whose recording is missing
var _ = Describe("case", func() {
	for _, c := range allCases() {
		about := append(Labels{c.id(), c.kind, c.scenario.Name}, c.scenario.Labels...)
		live, isLive := liveCaseOf(c)
		if !isLive {
			It(c.id()+" from its recording", about, Label("replay"), c.replay)
		}
		for i, rt := range c.on {
			tier := declares(needs.Slow)
			switch {
			case isLive && rt.name == live.hosts(c).name:
				tier = live.labels()
			case !isLive && i == 0:
				tier = append(tier, recordedLabels(c)...)
			}
			if c.kind == "gameday" {
				tier = append(tier, declares(needs.CPU)...)
			}
			It(c.id()+" on "+rt.name, about, tier, drillOn(rt), func(ctx SpecContext) {
				rt.mustSupport(c.scenario)
				report := c.run(ctx, rt)
				c.verify(report)
				if slices.Contains(tier, "live") {
					live.expectShown(report)
				}
				if *record && slices.Contains(tier, "recorded") {
					c.saveRecording(report)
				}
			}, SpecTimeout(specTimeout), c.decorators)
		}
	}
})

// declares returns the labels by which a spec declares its needs.
func declares(needed ...needs.Need) Labels { return needs.Labels(needed...) }

var _ = BeforeEach(func() {
	needed := needs.OfLabels(CurrentSpecReport().Labels())
	needs.Declare(GinkgoT(), needed...)
	if slices.Contains(needed, needs.Hosts) {
		skipWithoutProcesses()
	}
})

// drillOn returns the labels of every drill on a kind of host.
func drillOn(rt place) Labels {
	hosts := needs.Docker
	if rt.name == onProcesses.name {
		hosts = needs.Hosts
	}
	return append(declares(hosts), "drill", rt.name)
}

func (l liveCase) labels() Labels {
	switch {
	case l.smoke:
		return Labels{"live", "smoke"}
	case l.core:
		return Labels{"live"}
	}
	return append(declares(needs.Slow), "live")
}

func recordedLabels(c drillCase) Labels {
	if _, err := os.Stat(c.recordingFile()); err != nil {
		return Labels{"recorded", "unrecorded"}
	}
	return Labels{"recorded"}
}

// alwaysLive returns the labels of a spec that runs several drills by one command, and so cannot be a case.
func alwaysLive(rt place) Labels { return append(drillOn(rt), liveCase{}.labels()...) }
