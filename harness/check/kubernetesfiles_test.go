package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func kubernetesFilesCases() []judged {
	lacking := func(missing map[string][]string, completed bool) func(*harness.Evidence, *book) {
		return func(ev *harness.Evidence, _ *book) {
			ev.Replacement = &harness.ReplacementRecord{Hosts: []string{"m1", "m2"}, MissingKubernetesFiles: missing}
			ev.Procedure.Completed = completed
		}
	}
	restored := check.KubernetesFilesRestored{}
	key := []string{"/etc/kubernetes/pki/sa.key"}
	return []judged{
		{restored, "all are back", lacking(map[string][]string{"m1": nil, "m2": nil}, true), harness.Held},
		{restored, "one is missing", lacking(map[string][]string{"m1": nil, "m2": key}, true), harness.Violated},
		{restored, "a machine was off", lacking(map[string][]string{"m1": nil}, true), harness.Inconclusive},
		{restored, "nothing was listed", lacking(nil, true), harness.Inconclusive},
		{restored, "the recovery failed", lacking(map[string][]string{"m1": key}, false), harness.Inconclusive},
	}
}
