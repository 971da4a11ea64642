package diagnosis

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// ReducedQuota names the quota with which etcd ran and the configured one, or returns "" if the drill did not reduce it.
func ReducedQuota(ev *harness.Evidence) string {
	if len(ev.ReducedQuotas) == 0 {
		return ""
	}
	r := ev.ReducedQuotas[0]
	return fmt.Sprintf("a quota of %s instead of the configured %s", words.Bytes(r.Reduced), words.Bytes(r.Configured))
}

// spaceNotFreed names both quotas, because a runbook that compares sizes with the configured one finds nothing to do.
func spaceNotFreed(d *drill) *mistake {
	m := largestDatabase(d)
	if quota := ReducedQuota(d.Evidence); m != nil && quota != "" {
		m.text += " The drill used " + quota + "."
	}
	return m
}

func refusedToFreeSpace(d *drill) *mistake {
	quota := ReducedQuota(d.Evidence)
	if d.Procedure.Refused == "" || quota == "" {
		return nil
	}
	return &mistake{
		text:   "The recovery refused to run, although etcd had raised the alarm NOSPACE. The drill used " + quota + ".",
		remedy: "If the runbook compares the database with the configured quota or a fixed size, make it also act on etcdctl alarm list.",
	}
}
