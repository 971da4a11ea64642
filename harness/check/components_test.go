package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var running = check.ComponentsRunning{}

func components(runs map[string]bool) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Components = runs }
}

func hadM9(ev *harness.Evidence, _ *book) { ev.BornHosts = []string{"m1", "m2", "m9"} }

// scheduler adds an event of a real kube-scheduler.
func scheduler(started, asked bool) func(*harness.Evidence, *book) {
	return kubernetes(func(k *harness.KubernetesRecord) {
		k.Components = append(k.Components, harness.ComponentEvent{Component: "kube-scheduler", At: endedAt, Started: started, Asked: asked})
	})
}

var (
	startedAgain = components(map[string]bool{"kube-scheduler": true})
	leftStopped  = components(map[string]bool{"kube-apiserver": true, "kube-controller-manager": false, "kube-scheduler": false})
)

var componentCases = []judged{
	{running, "started again", all(startedAgain, noKubernetes), harness.Held},
	{running, "left stopped", all(leftStopped, noKubernetes), harness.Violated},
	{running, "a real one was started again", all(startedAgain, scheduler(false, true), scheduler(true, true)), harness.Held},
	{running, "a real one was left stopped", all(leftStopped, scheduler(false, true)), harness.Violated},
	{running, "a real one runs, although nobody waited for its start", all(components(map[string]bool{"kube-scheduler": false}), scheduler(true, true)), harness.Held},
	{running, "a real one was started again, and has exited", all(startedAgain, scheduler(true, true), scheduler(false, false)), harness.Inconclusive},
	{running, "a static Pod is missing on one host", components(map[string]bool{"kube-scheduler on m1": true, "kube-scheduler on m2": false}), harness.Violated},
	{running, "its host has left the cluster", all(hadM9, components(map[string]bool{"kube-scheduler on m1": true, "kube-scheduler on m9": false}),
		func(ev *harness.Evidence, _ *book) {
			ev.ComponentHosts = map[string]string{"kube-scheduler on m1": "m1", "kube-scheduler on m9": "m9"}
		}), harness.Held},
	{running, "its host never had a member", components(map[string]bool{"shop on web-1": false}), harness.Violated},
	{running, "left disabled", func(ev *harness.Evidence, _ *book) { ev.Disabled = []string{"shop on web-1"} }, harness.Violated},
	{running, "its host has left the cluster, whatever its name says", all(hadM9, components(map[string]bool{"m9's scheduler": false}),
		func(ev *harness.Evidence, _ *book) { ev.ComponentHosts = map[string]string{"m9's scheduler": "m9"} }), harness.Held},
	{running, "the drill did not reach its end", all(leftStopped, without(harness.Collected)), harness.Inconclusive},
	{running, "none was stopped", all(components(nil), scheduler(true, true)), harness.Held},
}
