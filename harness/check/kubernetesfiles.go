package check

import (
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// KubernetesFilesRestored holds when the keys and settings of Kubernetes are back on each machine after the loss of every host.
type KubernetesFilesRestored struct{ none }

// Name returns "kubernetes-files-restored".
func (KubernetesFilesRestored) Name() string { return "kubernetes-files-restored" }

// Claim returns the statement that is true if the check passes.
func (KubernetesFilesRestored) Claim() string {
	return "the recovery restores the keys and settings of Kubernetes"
}

// Judge reads the files that the machines lacked at the end.
func (KubernetesFilesRestored) Judge(ev *harness.Evidence) harness.Result {
	if ev.Replacement == nil || !ev.Procedure.Completed {
		return notSeen("the recovery did not complete")
	}
	var hosts, files []string
	byHost := ev.Replacement.MissingKubernetesFiles
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		if len(byHost[host]) > 0 {
			hosts = append(hosts, host)
			files = append(files, byHost[host]...)
		}
	}

	switch {
	case len(hosts) > 0:
		return violated(nil, "the recovery did not restore %s on %s", words.And(slices.Compact(slices.Sorted(slices.Values(files)))), words.And(hosts))
	case len(byHost) == 0 || len(byHost) < len(ev.Replacement.Hosts):
		return notSeen("the files of Kubernetes were not listed on each new machine")
	}
	return held("each new machine has the files of Kubernetes that its predecessor had")
}
