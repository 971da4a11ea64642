package cli

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// secretsWarning lists the lines of a cluster directory that may contain secrets, or returns "". It shows none of their
// text, because the output may end up in a log.
func secretsWarning(cluster string, cache *drill.InputCache) string {
	facts, _ := drill.ReadCluster(drill.Options{Cluster: cluster}.WithCache(cache)) // drafting the plan reports the error
	places := facts.SuspectLines()
	if len(places) == 0 {
		return ""
	}
	return "these lines may contain secrets; review them, and replace each secret with REDACTED before you commit the files:\n  " +
		strings.Join(places, "\n  ")
}
