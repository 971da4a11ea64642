package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// problemsOnM1 gives m1 a problem before the disaster, and one at the end.
func problemsOnM1(before, after harness.ProblemKind) func(*harness.Evidence, *book) {
	return all(sited, func(ev *harness.Evidence, _ *book) {
		ev.Settings.Before.Hosts = map[string]harness.HostSettings{"m1": {Problem: string(before)}, "m2": {}, "m3": {}}
		ev.Site[0].ProblemKind = after
		ev.Site[0].Problem = string(after)
	})
}

var setupCases = []judged{
	{check.SetupSurvivesReboot{}, "no restart policy", problemsOnM1(harness.ProblemRestartPolicy, ""), harness.Violated},
	{check.SetupSurvivesReboot{}, "the recovery's problem", problemsOnM1("", harness.ProblemRestartPolicy), harness.Held},
	{check.SetupSurvivesReboot{}, "a host was not read", all(problemsOnM1("", ""), func(ev *harness.Evidence, _ *book) {
		delete(ev.Settings.Before.Hosts, "m2")
	}), harness.Inconclusive},
	{check.ManifestsSound{}, "an old restart policy", problemsOnM1(harness.ProblemRestartPolicy, harness.ProblemRestartPolicy), harness.Held},
	{check.ManifestsSound{}, "a new restart policy", problemsOnM1("", harness.ProblemRestartPolicy), harness.Violated},
	{check.ManifestsSound{}, "another kind of problem", problemsOnM1(harness.ProblemRestartPolicy, harness.ProblemVolatile), harness.Violated},
	{check.ManifestsSound{}, "an old flaw", problemsOnM1(harness.ProblemManifests, harness.ProblemManifests), harness.Held},
	{check.ManifestsSound{}, "one of two old flaws", problemsOnM1("no volume; no policy", "no policy"), harness.Held},
	{check.ManifestsSound{}, "an old and a new flaw", problemsOnM1("no policy", "no volume; no policy"), harness.Violated},
	{check.ManifestsSound{}, "another flaw", all(problemsOnM1(harness.ProblemManifests, harness.ProblemManifests), func(ev *harness.Evidence, _ *book) {
		ev.Site[0].Problem = "there are two manifests"
	}), harness.Violated},
}
