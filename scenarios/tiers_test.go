package scenarios_test

import (
	"fmt"
	"os"
	"slices"

	. "github.com/onsi/ginkgo/v2"
)

// SLICES and SHARDS in .ci/test.mk agree with these.
const (
	sliceCount = 8
	shardCount = 16
)

// Every case has a drill on each of its hosts. .ci/test.mk selects the specs by these labels:
//
//	replay      judges a recording
//	drill       runs a drill, and has a label shard-N for `make soak`
//	live        a drill of `make test-all`, with a label core or slice-N unless it needs other programs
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
			tier := nextShard()
			switch {
			case isLive && rt.name == live.hosts(c).name:
				tier = append(tier, liveLabels(live.core, needsOtherPrograms(c))...)
			case !isLive && i == 0:
				tier = append(tier, recordedLabels(c)...)
			}
			It(c.id()+" on "+rt.name, about, tier, Label(rt.name), func(ctx SpecContext) {
				rt.mustSupport(c.scenario)
				report := c.run(ctx, rt)
				c.verify(report)
				if slices.Contains(tier, "live") {
					live.expectShown(report)
				}
				if *record && slices.Contains(tier, "recorded") {
					c.saveRecording(report)
				}
			}, SpecTimeout(specTimeout), begins(c, rt), c.decorators)
		}
	}
})

// sharded and sliced count the specs that have got a shard or a slice.
var sharded, sliced int

func nextShard() Labels {
	sharded++
	return Labels{"drill", fmt.Sprint("shard-", sharded%shardCount)}
}

func liveLabels(core, otherPrograms bool) Labels {
	switch {
	case core:
		return Labels{"live", "core"}
	case otherPrograms:
		return Labels{"live"}
	}
	sliced++
	return Labels{"live", fmt.Sprint("slice-", sliced%sliceCount)}
}

// needsOtherPrograms reports whether Kubernetes or another etcd must be compiled for a case.
func needsOtherPrograms(c drillCase) bool {
	return slices.Contains([]string{"kubernetes", "nodes", "upgrade"}, c.kind)
}

func recordedLabels(c drillCase) Labels {
	if _, err := os.Stat(c.recordingFile()); err != nil {
		return Labels{"recorded", "unrecorded"}
	}
	return Labels{"recorded"}
}

// alwaysLive returns the decorators of a spec that runs several drills by one command, and so cannot be a case.
func alwaysLive(rt place) []any {
	return []any{nextShard(), liveLabels(false, false), Label(rt.name), SpecTimeout(specTimeout), SpecPriority(2)}
}

// begins lets the long drills begin first, so that none runs on alone after all others have ended.
func begins(c drillCase, rt place) SpecPriority {
	if rt.name == onRealHosts.name || c.kind == "gameday" {
		return 1
	}
	return 0
}
