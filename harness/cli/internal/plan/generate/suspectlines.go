package generate

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// SecretsWarning lists the lines of a cluster directory that may contain secrets, or returns "". It shows none of their
// text, because the output may end up in a log.
func SecretsWarning(cluster string, cache *memo.Cache) string {
	facts, err := drill.ReadCluster(drill.Options{Cluster: cluster, Cache: cache})
	if err != nil { // drafting the plan reports it
		return ""
	}
	places := facts.SuspectLines()
	if len(places) == 0 {
		return ""
	}
	return "these lines may contain secrets; review them, and replace each secret with REDACTED before you commit the files:\n  " +
		strings.Join(places, "\n  ")
}
