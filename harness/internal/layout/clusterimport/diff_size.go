package clusterimport

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// hasOutgrown allows for a fifth, because a database grows and shrinks between defragmentations. It allows at least 16 MiB, by
// which bbolt extends the file at once (DefaultAllocSize).
func hasOutgrown(size, tested int64) bool { return size > tested+max(tested/5, 16<<20) }

// compareSize reports a database that is larger than the one whose restore is measured.
func (c *comparison) compareSize() {
	var largest int64
	for _, n := range c.members {
		largest = max(largest, n.databaseBytes)
		if n.databaseBytes == 0 {
			c.reportUnknownSize(n)
		}
	}
	if largest == 0 {
		return
	}
	outgrown := func(tested int64, key string) Finding {
		return Finding{Text: fmt.Sprintf("the database has %s, and has outgrown the tested size of %s (%s)", words.Bytes(largest), words.Bytes(tested), key)}
	}

	planned := c.options.PlannedBytes
	if planned > 0 && hasOutgrown(largest, planned) {
		c.differ(outgrown(planned, "policy.sizes"), "raise policy.sizes in the plan, and run `firedrill policy`")
	}

	var d decision
	switch stated := c.dir.DatabaseBytes; {
	case stated == 0:
		d = c.decide(neverStated, Finding{Text: "database-size was not recorded, and is " + databaseSize(c.members)})
	case hasOutgrown(largest, max(stated, planned)):
		f := outgrown(stated, "database-size")
		f.Advice = "to measure a restore of the larger database, run `firedrill policy`"
		d = c.decide(byNode, f)
	}
	if d == takeNode {
		c.update.set(databaseSize(c.members), "database-size")
	}
}

func (c *comparison) reportUnknownSize(n *node) {
	f := Finding{Host: n.hostname, Text: "could not read the size of the database in " + n.member.DataDir}
	if !c.base.Hosts[n.hostname].HasSize {
		c.note(f)
		return
	}
	c.unread(f)
	next := c.update.baseline.Hosts[n.hostname]
	next.HasSize = true
	c.update.baseline.Hosts[n.hostname] = next
}
