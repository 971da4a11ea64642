package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func restoredAsOneMember(d *drill) *mistake {
	restored := d.hosts(d.restored)
	for _, host := range restored {
		twins := lists.Filter(restored, func(h string) bool { return d.origin(h).MemberID == d.origin(host).MemberID })
		if len(twins) > 1 {
			return &mistake{
				fmt.Sprintf("%s were restored with the same member identity.", words.And(twins)),
				"Restore on each host with its own --name and --initial-advertise-peer-urls.", d.restoreFor(twins[1]),
			}
		}
	}
	return nil
}

func restoredApart(d *drill) *mistake {
	restored := d.hosts(d.restored)
	other := lists.Find(restored, func(h string) bool { return d.origin(h).ClusterID != d.origin(restored[0]).ClusterID })
	if other == nil {
		return nil
	}
	first := d.restoreFor(restored[0])
	second := d.restoreFor(*other)
	difference := "--initial-cluster-token or --initial-cluster"
	firstToken := first.flag("--initial-cluster-token")
	secondToken := second.flag("--initial-cluster-token")
	if members := first.flag("--initial-cluster"); members != second.flag("--initial-cluster") {
		difference = "--initial-cluster"
	} else if firstToken != secondToken {
		difference = fmt.Sprintf("--initial-cluster-token (%q and %q)", firstToken, secondToken)
	} else if members != "" && !strings.ContainsAny(members, "${") {
		difference = "--initial-cluster-token"
	}
	return &mistake{
		fmt.Sprintf("%s and %s reject each other, because they were restored with a different %s.", restored[0], *other, difference),
		"Choose the token and the list of members once, and use them on every host.", second,
	}
}

func restoredOnSome(d *drill) *mistake {
	restored := d.hosts(d.restored)
	if restored == nil {
		return nil
	}
	restore := d.restoreFor(restored[0])
	if old := d.hosts(func(h string) bool { return d.hasOldData(h) && d.serves(h) }); restore != nil && old != nil && d.keptQuorum() {
		return &mistake{
			text: fmt.Sprintf("The restore on %s created a new cluster, while the old cluster keeps running on %s.", words.And(restored), words.And(old)),
			line: restore,
		}
	}
	peering := lists.Find(d.Peerings, func(p harness.Peering) bool { return p.Host == restored[0] })
	left := d.hosts(func(h string) bool {
		expected := peering != nil && slices.Contains(lists.Map(peering.URLs, d.hostAt), h)
		return expected && d.adder(h) == nil && !d.restored(h) && d.restoreOn(h) == nil
	})
	if left == nil {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The backup was restored on %s, but not on %s.", words.And(restored), words.And(left)),
		"Stop etcd and restore the same backup on every member, before you wait for any of them.", restore,
	}
}

func differentBackups(d *drill) *mistake {
	if len(d.Hosts) < 2 || len(d.hosts(d.restored)) < len(d.Hosts) {
		return nil
	}
	m := &mistake{
		"The members were restored from different data, so they return different results.", "Copy one backup to all hosts, and compare its checksum there.",
		lastOf(d.lines, restores),
	}
	if odd := d.oddReplica(); odd != "" {
		m.text = odd + " was restored from a different backup than the other members, so it returns different results."
		m.line = d.restoreFor(odd)
	}
	return m
}

func oldToken(d *drill) *mistake {
	for _, host := range d.hosts(d.restored) {
		if len(d.Before) > 0 && d.origin(host).ClusterID == d.Before[0].ClusterID {
			return &mistake{"The restore kept the old cluster ID, so an old member could join with its old data.", "Restore with a new --initial-cluster-token.", d.restoreFor(host)}
		}
	}
	return nil
}

func revisionsNotBumped(d *drill) *mistake {
	restored := d.hosts(d.restored)
	if restored == nil || d.violated(broken) != nil || lastOf(d.lines, naming("bump-revision")) != nil {
		return nil
	}
	return &mistake{
		"The restore rolled the revision back, so watchers and caches silently miss changes.",
		"Restore with --bump-revision 1000000000 --mark-compacted, or restart every client.", d.restoreFor(restored[0]),
	}
}
