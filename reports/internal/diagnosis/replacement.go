package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// backupIncomplete detects certificates or settings that were lost with the hosts, and that the recovery has not replaced.
func backupIncomplete(d *drill) *mistake {
	if d.Replacement == nil || d.Replacement.Unsaved == nil {
		return nil
	}
	unsaved := d.Replacement.Unsaved
	var lost []string
	if unsaved.Settings {
		lost = append(lost, "settings")
	}
	if unsaved.Certificates {
		lost = append(lost, "certificates with their keys")
	}
	return &mistake{
		text: fmt.Sprintf("Every host is lost, and the backups in %s lack etcd's %s. The recovery did not restore them from elsewhere.",
			words.And(unsaved.Searched), strings.Join(lost, ", and its ")),
		remedy: "Make the job save each member's settings, certificates and keys outside the cluster, and install them before etcd starts.",
	}
}

// replacementNotConfigured detects an empty machine that still lacks files of etcd, although the recovery has come to it.
func replacementNotConfigured(d *drill) *mistake {
	if d.Replacement == nil {
		return nil
	}
	for _, host := range d.Replacement.Hosts {
		missing := d.Replacement.MissingFiles[host]
		if len(missing) == 0 || d.runs(host) {
			continue
		}

		var at *line
		switch f := d.failure; {
		case f != nil && slices.ContainsFunc(missing, func(file string) bool { return strings.Contains(f.output, file) }):
			at = f.line
		case f != nil && f.Host == host && starts(f.line):
			at = f.line
		case d.stage() >= waited:
			at = lastOf(d.on(host), starts)
		default:
			continue // the recovery stopped for another reason
		}
		return &mistake{
			fmt.Sprintf("The machine that replaces %s is empty, and the recovery does not install %s.", host, words.And(missing)),
			"Install etcd's configuration and certificates on the new machine, and enable etcd, before you start it.", at,
		}
	}
	return nil
}

// emptyMajority detects replacements that started without data while every survivor was down, and were enough for a quorum. With a
// survivor's answer they would have exited (isMemberBootstrapped in server/etcdserver/cluster_util.go).
func emptyMajority(d *drill) *mistake {
	lost := lists.Filter(d.BornHosts, func(host string) bool { return d.Gone[host] > 0 })
	survivors := lists.Filter(d.BornHosts, func(host string) bool { return !slices.Contains(lost, host) })
	if len(survivors) == 0 || !slices.ContainsFunc(survivors, d.keptDataThroughout) {
		return nil
	}

	foundsEmpty := func(s harness.HostStart) bool {
		return s.At >= d.began && s.EtcdStart != nil && s.Data == harness.NoData && !s.Joins && slices.Contains(lost, s.Host)
	}
	for _, start := range lists.Filter(d.Starts, foundsEmpty) {
		elected := start.At + 2*cmp.Or(d.ElectionTimeout, harness.ElectionTimeout) // the longest election timeout
		empty := lists.Filter(lost, func(host string) bool {
			own := d.lastStartBefore(host, start.At+1)
			return own != nil && foundsEmpty(*own) && d.ranThrough(host, start.At+1, elected)
		})
		isStillEmpty := func(host string) bool {
			latest := d.lastStart(host, func(harness.HostStart) bool { return true })
			return latest != nil && latest.Data == harness.NoData
		}
		mattered := d.violated(wrongData) != nil || slices.ContainsFunc(empty, isStillEmpty)
		survivorRan := slices.ContainsFunc(survivors, func(host string) bool { return d.ranThrough(host, start.At, start.At) })
		if 2*len(empty) <= len(d.BornHosts) || survivorRan || !mattered {
			continue
		}
		return &mistake{
			fmt.Sprintf("The %d empty members on %s formed a majority, because their etcd started without data while etcd on %s was stopped.",
				len(empty), words.And(empty), words.And(survivors)),
			"Stop etcd on the new machines before you stop a survivor, and keep it from starting until it has data or joins as an added member.",
			cmp.Or(d.during(start.Host, start.At, starts), d.during(survivors[0], start.At, stops)),
		}
	}
	return nil
}

// keptDataThroughout reports whether a host's etcd never started without data during the recovery.
func (d *drill) keptDataThroughout(host string) bool {
	return d.lastStart(host, func(s harness.HostStart) bool { return s.Data == harness.NoData }) == nil
}

// absentHostListed detects a member at the address of a host that stays away, or whose replacement has another address.
func absentHostListed(d *drill) *mistake {
	r := d.Replacement
	if r == nil {
		return nil
	}
	for _, url := range d.peerURLs() {
		host := d.hostAt(url)
		if !slices.Contains(r.Lost, host) || slices.Contains(r.Hosts, host) {
			continue
		}

		m := &mistake{
			text:   fmt.Sprintf("The cluster has a member at %s, but that host is lost, and no machine has taken its address.", url),
			remedy: "Remove the lost member with etcdctl member remove.",
		}
		added := last(d.Effects, func(e harness.StepEffect) bool {
			return e.Object == harness.ObjectMember && strings.Contains(e.After, url)
		})
		if restored := d.hosts(d.restored); restored != nil && added == nil {
			m.remedy = "Restore with an --initial-cluster of only the hosts that exist, and add the others later."
			m.line = d.restoreFor(restored[0])
		} else if added != nil {
			m.remedy = "Add a member only for a machine that exists, and with that machine's peer URL."
			m.line = d.lineOf(added)
		} else if !d.hasQuorum() {
			return nil // the old member list is left because something else went wrong
		}
		return m
	}
	return nil
}
