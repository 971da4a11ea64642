package diagnosis

import (
	"cmp"
	"fmt"
	"regexp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func lastCopyDestroyed(d *drill) *mistake {
	var l *line
	if s := last(d.Steps, func(s harness.StepRecord) bool { return s.DataVanished }); s != nil {
		l = d.within(s.Number, s.Host, literal("rm "), removes)
	} else if wiped := d.hosts(func(h string) bool { return d.wiper(h) != nil }); wiped != nil && d.violated("backups-kept") == nil {
		l = d.wiper(wiped[0])
	}
	if l == nil || d.violated("data-still-there").Outcome == harness.WritesLost {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The data on %s were deleted before the recovery had succeeded, and no other copy has their writes.", l.step.Host),
		"Move old data aside, and delete them only after the recovered cluster serves.", l,
	}
}

var removesWAL = regexp.MustCompile(`\b(rm|mv|find|truncate)\s.*\bwal\b`)

func walDeleted(d *drill) *mistake {
	for _, was := range d.DisksBegan {
		is := lists.Find(d.DisksAfter, func(is harness.HostDisk) bool { return is.Host == was.Host && !is.Off && is.Error == "" })
		if is == nil || is.LogRestored || is.LogHead == was.LogHead {
			continue
		}
		return &mistake{
			fmt.Sprintf("etcd's write-ahead log on %s was deleted: it is a part of the member's data, not a log file.", was.Host),
			"Delete nothing in etcd's data directory; a member that has lost its log must be replaced.",
			cmp.Or(lastOf(d.on(was.Host), removesWAL), d.wiper(was.Host)),
		}
	}
	return nil
}

func diskStillFull(d *drill) *mistake {
	h := lists.Find(d.Site, func(h harness.SiteHost) bool { return h.Impairments != "" })
	if h == nil || len(d.FilledDisks) == 0 || d.stuckInStart() && d.failure.step.Host != h.Host {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The recovery did not make enough room on %s: %s", h.Host, quote(h.Impairments)),
		"Find the large files with du, and free at least 10% of the disk on every host before etcd restarts.", lastOf(d.on(h.Host), removes),
	}
}

func alarmLeft(d *drill) *mistake {
	v := lists.Find(d.After, func(v harness.MemberView) bool { return len(v.Alarms) > 0 })
	if v == nil {
		return nil
	}
	return &mistake{
		text:   fmt.Sprintf("The alarm %s is still raised, so etcd refuses writes.", v.Alarms[0]),
		remedy: "Remove its reason (for NOSPACE, compact and defragment every member), then run etcdctl alarm disarm.",
	}
}

// oddReplica returns the only host whose hash differs from all others, or "".
func (d *drill) oddReplica() string {
	odd := lists.Filter(d.Hashes, func(h harness.MemberHash) bool {
		return lists.Count(d.Hashes, func(other harness.MemberHash) bool { return other.Hash == h.Hash }) == 1
	})
	if len(odd) != 1 {
		return ""
	}
	return odd[0].Host
}

func damagedMemberKept(d *drill) *mistake {
	host := d.oddReplica()
	if d.Witnesses == 0 || !d.struck(host) || !d.hasOldData(host) {
		return nil
	}
	return &mistake{fmt.Sprintf("%s still has its damaged database: neither a restart nor a defragmentation repairs it.", host), replaceMember, d.starter(host)}
}

var takesData = regexp.MustCompile(`snapshot save|\b(cat|cp|scp|rsync|tar)\s.*snap/db`)

func damagedDataSpread(d *drill) *mistake {
	struck := d.hosts(d.struck)
	if d.DatasetAfter == nil || d.DatasetAfter.Damaged == "" || struck == nil {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The cluster was rebuilt from the damaged data of %s.", struck[0]),
		"Compare etcdctl endpoint hashkv --cluster, and replace only the member that differs.", cmp.Or(d.forcer(struck[0]), lastOf(d.lines, takesData, restores)),
	}
}

var puts = regexp.MustCompile(`\sput\s`)

func valuesChanged(d *drill) *mistake {
	if d.DatasetAfter == nil || d.DatasetAfter.App.Wrong == "" {
		return nil
	}
	app := d.DatasetAfter.App
	want, known := harness.AppKeys()[app.Wrong]
	m := &mistake{remedy: "Copy keys and values byte for byte: read them with --write-out json, and pipe base64 -d into etcdctl put.", line: lastOf(d.lines, puts)}
	switch {
	case !known:
		m.text = fmt.Sprintf("The recovery wrote the key %q, which did not exist before the deletion.", app.Wrong)
	case app.WrongLease:
		m.text, m.remedy = app.Wrong+" was put back with a lease, so it will expire.", "Put the keys back without --lease."
	case app.WrongValue == want+"\n":
		m.text = fmt.Sprintf("Values were put back with a newline at their end, such as that of %s.", app.Wrong)
	default:
		m.text = fmt.Sprintf("%s was put back as %.40q, but its value was %q.", app.Wrong, app.WrongValue, want)
	}
	return m
}

func wrongBackup(d *drill) *mistake {
	l := lastOf(d.lines, restores)
	backup, _ := restoredPaths(l)
	name := "The restored backup"
	if backup != "" {
		name += ", " + backup + ","
	}
	remedy := "Choose the newest backup that verifies, by the files' times."
	if d.Deletion != nil {
		remedy = "Choose the newest backup that was finished before the deletion."
	}
	switch d.violated(wrongData).Outcome {
	case harness.OlderBackup:
		return &mistake{name + " is older than the best one, so more writes are lost than necessary.", remedy, l}
	case harness.NewerBackup:
		return &mistake{name + " was taken after the deletion, so it lacks the keys too.", remedy, l}
	}
	return nil
}

func keysNotBack(d *drill) *mistake {
	if d.DatasetAfter == nil || d.Deletion == nil || d.DatasetAfter.App.Intact >= d.Deletion.Keys {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The recovery put back %d of the %d deleted keys below %s.", d.DatasetAfter.App.Intact, d.Deletion.Keys, harness.AppPrefix),
		"Copy all keys from a backup or a revision from before the deletion: the newest backup lacks them.", lastOf(d.lines, puts, restores),
	}
}

func twoClustersServed(d *drill) *mistake {
	if d.violated(wrongData).Outcome != harness.TwoClusters {
		return nil
	}
	m := &mistake{
		text:   "A cluster that was replaced later still acknowledged writes after the new one had started, and those writes are lost.",
		remedy: "Stop etcd on all hosts before the first one starts from the new data.",
	}
	if restored := d.hosts(d.restored); restored != nil {
		m.line = d.starter(restored[0])
	}
	return m
}

func staleSource(d *drill) *mistake {
	const compare = "Compare the revisions of all members, by etcdutl snapshot status on member/snap/db, and go on from the highest."
	hadQuorum := 2*lists.Count(d.BornHosts, d.struck) < len(d.BornHosts)
	if hosts := d.hosts(d.wasForced); hosts != nil {
		if hadQuorum {
			return &mistake{fmt.Sprintf("A new cluster was forced from %s although the old one had a quorum, and acknowledged writes are lost.", hosts[0]), replaceMember, d.forcer(hosts[0])}
		}
		return &mistake{fmt.Sprintf("The cluster was forced from %s, whose data lagged behind, so the last acknowledged writes are lost.", hosts[0]), compare, d.forcer(hosts[0])}
	}
	restored := d.hosts(d.restored)
	if restored == nil {
		return nil
	}
	l := d.restoreFor(restored[0])
	switch source := lastOf(d.lines, takesData); {
	case hadQuorum:
		return &mistake{"The whole cluster was restored although it had a quorum, so the writes since the snapshot are lost.", replaceMember, l}
	case source != nil && source.step.Host != "":
		return &mistake{fmt.Sprintf("The cluster was restored from the data of %s, which lagged behind, so the last acknowledged writes are lost.", source.step.Host), compare, source}
	}
	return &mistake{"The cluster was restored from data that lack the last writes, although a member's disk still had them.", "Keep the members' data; if a restore is needed, use the database with the highest revision.", l}
}

var harmsBackup = regexp.MustCompile(`\b(rm|mv|gzip|truncate|snapshot save)\s.*(?i:backup|\.db\b)|(?i:backup).*-delete`)

func backupHarmed(d *drill) *mistake {
	return &mistake{
		"The recovery removed or overwrote a backup, which a second attempt may need.",
		"Work on a copy, and leave the backups as they are.", lastOf(d.on(""), harmsBackup),
	}
}

func dataRemovedUnderEtcd(d *drill) *mistake {
	for _, host := range d.hosts(d.serves) {
		e := d.effect(host, harness.ObjectData, harness.ChangeRemoved, harness.ChangeReplaced)
		if l := d.wiper(host); l != nil && !d.startedSince(host, l.step.At) {
			return &mistake{fmt.Sprintf("%s was taken away under the running etcd on %s, which loses its data at the next restart.", e.Name, host), "Leave the data directory alone while etcd runs.", l}
		}
	}
	return nil
}
