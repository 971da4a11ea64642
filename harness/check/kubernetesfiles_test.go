package check

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestKubernetesFilesMustBeSeenOnEachNewMachine(t *testing.T) {
	for name, c := range map[string]struct {
		missing   map[string][]string
		completed bool
		want      harness.Verdict
	}{
		"all are back":        {map[string][]string{"m1": nil, "m2": nil}, true, harness.Held},
		"one is missing":      {map[string][]string{"m1": nil, "m2": {"/etc/kubernetes/pki/sa.key"}}, true, harness.Violated},
		"a machine was off":   {map[string][]string{"m1": nil}, true, harness.Inconclusive},
		"nothing was listed":  {nil, true, harness.Inconclusive},
		"the recovery failed": {map[string][]string{"m1": {"/etc/kubernetes/pki/sa.key"}}, false, harness.Inconclusive},
	} {
		ev := &harness.Evidence{Replacement: &harness.ReplacementRecord{Hosts: []string{"m1", "m2"}, MissingKubernetesFiles: c.missing}}
		ev.Procedure.Completed = c.completed
		if got := (KubernetesFilesRestored{}).Judge(ev).Verdict; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
