package reports

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestHostsShareALackAndFatalOnesComeFirst(t *testing.T) {
	r := Report{RealHosts: []RealHost{{Host: "m1", Names: []string{"db-1"}}, {Host: "m2", Names: []string{"db-2"}}}}
	for _, host := range []string{"", "m2", "m1"} {
		r.Runbook.Lacks = append(r.Runbook.Lacks, harness.Lack{Kind: harness.LacksProgram, Name: "aws", Host: host, Place: "lib.sh:3, called from r.sh:9", Fatal: host == "m2"})
	}
	got := lacksOf(r, &harness.Evidence{RunbookFile: harness.RunbookFile{Path: "ops/r.sh"}})
	if len(got) != 2 || !got[0].Fatal || !strings.Contains(got[0].Text, "db-1 and db-2") {
		t.Fatalf("got %+v, want a fatal lack of both hosts, and one of the workstation", got)
	}
	if got[0].File != "ops/lib.sh" || got[0].Line != 3 {
		t.Errorf("got %s:%d, want ops/lib.sh:3", got[0].File, got[0].Line)
	}
	if !strings.Contains(got[0].Remedy, "Dockerfile") || !strings.Contains(got[1].Remedy, "--base-image") {
		t.Errorf("got %+v, want the Dockerfile for hosts, and the base image for the workstation", got)
	}
}

func TestAnUnreachableAddressMayBeTheLoadBalancerOfKubernetes(t *testing.T) {
	var r Report
	r.Runbook.Lacks = []harness.Lack{{Kind: harness.LacksNetwork, Name: "192.0.2.100"}}
	for want, ev := range map[bool]*harness.Evidence{true: {Kubernetes: &harness.KubernetesRecord{}}, false: {}} {
		if got := lacksOf(r, ev)[0].Remedy; strings.Contains(got, "control-plane-endpoint") != want {
			t.Errorf("got %q, want the key control-plane-endpoint in it: %t", got, want)
		}
	}
}
