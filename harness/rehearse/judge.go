package rehearse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// seen holds the observations that are not in the report.
type seen struct {
	fetched   time.Duration // how long it took to fetch and verify the file; 0 if that did not happen
	waited    time.Duration // from the fetch until the cluster had recovered or failed, without the start of the hosts
	none      bool          // there is no snapshot; unfit has the reason
	unfit     string        // why the file is not an intact snapshot
	tooNew    string        // why the hosts' etcd cannot read it
	serving   bool          // every member started and served a read
	unasked   string        // why a member could not be asked
	uncounted string        // why the keys were not counted

	fetchBegan, restoreBegan time.Duration // from the start of the rehearsal

	choice    choiceSeen
	content   contentSeen
	apiServer apiServerSeen

	write, verified harness.Result   // the results of the first write and of the --verify program
	evidence        harness.Evidence // for the drills' checks
}

// promiseFunc adds the finding of a required check. If untried is not empty, it is the reason why the check could not run, and
// the finding is inconclusive. Otherwise judge provides the result.
type promiseFunc func(name, claim, untried string, judge func() harness.Result)

// judge returns the findings of the rehearsal. A check that could not run never passes.
func (r *rehearsal) judge() (findings []harness.Finding) {
	o := r.o
	promise := func(name, claim, untried string, judge func() harness.Result) {
		found := result(harness.Inconclusive, "not tested: %s", untried)
		if untried == "" {
			found = judge()
		}
		findings = append(findings, harness.Finding{Check: name, Kind: harness.Promise, Claim: claim, Verdict: found.Verdict, Detail: found.Detail, Offending: found.Offending})
	}
	by := func(c harness.Check) func() harness.Result {
		return func() harness.Result { return c.Judge(&r.seen.evidence) }
	}

	unread, unreadable, unrestored, unserved := r.obstacles()
	promise("snapshot-whole", "The file is an intact etcd snapshot: its checksum matches its content, and the pages of its database are consistent.", "", r.intact)
	promise("format-known", "The file was not written by a newer etcd than the hosts run.", unread, r.formatKnown)
	promise("restored-everywhere", "etcdutl snapshot restore succeeds on every host.", unreadable, r.restoredEverywhere)
	promise("members-serve", "Every member starts from the restored data and serves linearizable reads.", unrestored, r.membersServe)
	promise("members-agree", "Every member reports the same cluster ID, and lists only the members of the temporary cluster.", unserved, r.membersAgree)
	promise("hashes-equal", "Every member has the same data at the snapshot's revision, according to HashKV.", unrestored, by(check.ReplicasAgree{}))
	promise("no-alarm", "No member raises an alarm.", unrestored, r.noAlarm)
	promise("takes-writes", "The cluster accepts a write and its deletion, and every member applies both.", unserved, func() harness.Result { return r.seen.write })

	r.contentPromises(promise)
	r.kubernetesPromises(promise)
	if o.Verify != "" {
		promise("verified-by-program", "The --verify program exits with status 0 on the restored cluster.",
			unserved, func() harness.Result { return r.seen.verified })
	}
	promise("restart-keeps-members", "The same members serve the same data after a restart of each host, and of all hosts at once.", unserved, r.survivesRestarts)
	if r.report.Members >= minFaultTolerant {
		promise("survives-member-loss", "Writes continue while the leader's host is powered off.", unserved, by(check.SurvivesOneMemberLoss{}))
	}

	r.choicePromises(promise)
	if o.RTO > 0 {
		promise("within-rto", "Every member serves the same data within --max-restore-time of the start of the download, excluding host startup.",
			unreadable, r.withinRTO)
	}
	if o.MinKeys > 0 {
		promise("enough-keys", "There are at least --min-keys keys.", unserved, r.enoughKeys)
	}
	if o.Revision > 0 {
		promise("revision-reached", "The snapshot's revision is at least --expect-revision-at-least.", unread, func() harness.Result {
			return atLeast("the revision", r.report.Snapshot.Revision, o.Revision)
		})
	}
	return findings
}

// obstacles returns the reason why each stage of the rehearsal did not succeed: reading the file, checking that the hosts' etcd
// supports it, restoring it, and serving requests. A reason is empty if its stage succeeded. A failed stage passes its reason
// on to all later stages.
func (r *rehearsal) obstacles() (unread, unreadable, unrestored, unserved string) {
	switch {
	case r.seen.none:
		unread = "there is no snapshot"
	case r.seen.unfit != "":
		unread = "the file is not an intact snapshot"
	case r.report.Snapshot == nil:
		unread = "the file's metadata was not read"
	case r.seen.tooNew != "":
		unreadable = "the hosts' etcd cannot read the file"
	case len(r.report.Hosts) < r.report.Members || slices.ContainsFunc(r.report.Hosts, func(h reports.RehearsedHost) bool { return h.Restore == 0 }):
		unrestored = "the file was not restored on every host"
	case !r.seen.serving:
		unserved = "not every member was confirmed to serve requests"
	}
	return unread, cmp.Or(unread, unreadable), cmp.Or(unread, unreadable, unrestored), cmp.Or(unread, unreadable, unrestored, unserved)
}

func result(v harness.Verdict, format string, args ...any) harness.Result {
	return harness.Result{Verdict: v, Detail: fmt.Sprintf(format, args...)}
}

func (r *rehearsal) intact() harness.Result {
	switch {
	case r.seen.unfit != "":
		return result(harness.Violated, "%s", r.seen.unfit)
	case r.seen.fetched == 0:
		return result(harness.Inconclusive, "the file was not fetched and verified")
	case r.o.SkipHashCheck:
		return result(harness.Held, "%s; with --skip-hash-check a checksum is not required", words.Count(r.report.Source.Bytes, "byte"))
	}
	return result(harness.Held, "%s, and the checksum matches", words.Count(r.report.Source.Bytes, "byte"))
}

func (r *rehearsal) formatKnown() harness.Result {
	file, etcd := r.report.Snapshot, r.report.EtcdVersion
	switch _, known := newer(file.StorageVersion, etcd); {
	case r.seen.tooNew != "":
		return result(harness.Violated, "%s", r.seen.tooNew)
	case file.StorageVersion == "" && isKnownNewer(file.ClusterVersion, etcd):
		return result(harness.Inconclusive, "the file has no storage version; its cluster ran etcd %s, and the hosts run %s", file.ClusterVersion, etcd)
	case file.StorageVersion == "":
		return result(harness.Held, "the file has no storage version, like all files of etcd before 3.6; the hosts run etcd %s", etcd)
	case !known:
		return result(harness.Inconclusive, "the storage version is %s, and the hosts run etcd %s: it is unknown which is newer",
			escaped(file.StorageVersion), etcd)
	}
	return result(harness.Held, "the storage version is %s, and the hosts run etcd %s", file.StorageVersion, etcd)
}

func (r *rehearsal) restoredEverywhere() harness.Result {
	var failed []string
	for _, h := range r.report.Hosts {
		if h.Restore == 0 && h.Problem != "" {
			failed = append(failed, h.Host+": "+h.Problem)
		}
	}
	if len(failed) > 0 {
		return harness.Result{Verdict: harness.Violated, Detail: "the restore failed on " + words.Count(len(failed), "host"), Offending: failed}
	}
	if _, _, unrestored, _ := r.obstacles(); unrestored != "" {
		return result(harness.Inconclusive, "%s", unrestored)
	}
	return result(harness.Held, "restored on %s in %d ms", words.Count(len(r.report.Hosts), "host"), r.report.Phases.Restore)
}

func (r *rehearsal) membersServe() harness.Result {
	var failed []string
	for _, h := range r.report.Hosts {
		if h.Problem != "" {
			failed = append(failed, h.Host+": "+h.Problem)
		}
	}

	switch again := (check.EveryMemberServes{}).Judge(&r.seen.evidence); {
	case len(failed) > 0:
		return harness.Result{Verdict: harness.Violated, Detail: "etcd does not serve requests on " + words.Count(len(failed), "host"), Offending: failed}
	case !r.seen.serving:
		return result(harness.Inconclusive, "not every member was confirmed to serve requests: %s", r.seen.unasked)
	case again.Verdict != harness.Held && !r.report.Snapshot.Auth: // with authentication, the user may lack permission
		return result(harness.Inconclusive, "every member served requests at first, but a later check failed: %s", again.Detail)
	}
	return result(harness.Held, "etcd serves requests on %s", words.And(r.seen.evidence.Hosts))
}

// membersAgree runs check.MembersAre, which compares member names, and also compares the member and cluster IDs.
func (r *rehearsal) membersAgree() harness.Result {
	ev := &r.seen.evidence
	names := check.MembersAre{Who: harness.Everyone}.Judge(ev)
	if names.Verdict != harness.Held {
		return names
	}

	for _, v := range ev.After {
		if v.Membership() != ev.After[0].Membership() {
			return result(harness.Violated, "%s lists %s, and %s lists %s", v.Host, v.Membership(), ev.After[0].Host, ev.After[0].Membership())
		}
		if !slices.ContainsFunc(v.Members, func(m harness.Member) bool { return m.ID == v.MemberID && m.Name == v.Host }) {
			return result(harness.Violated, "%s has the ID %016x, and lists %s", v.Host, v.MemberID, v.Membership())
		}
	}
	return names
}

func (r *rehearsal) noAlarm() harness.Result {
	if alarms := r.report.Snapshot.Alarms; len(alarms) > 0 { // they are restored with the data
		return result(harness.Violated, "the snapshot contains the alarm %s, so members refuse writes: repair its cluster (defragment or raise the quota, then etcdctl alarm disarm), and take another snapshot", strings.Join(alarms, " and "))
	}
	return check.NoAlarms{}.Judge(&r.seen.evidence)
}

func (r *rehearsal) survivesRestarts() harness.Result {
	restarts := check.RestartKeepsMembers{}
	found := restarts.Judge(&r.seen.evidence)
	if record, _ := r.seen.evidence.Trial(restarts.Needs()[0]); found.Verdict == harness.Held {
		found.Detail += "; this took " + words.Seconds(record.Took) + ", which is not part of the recovery time"
	}
	return found
}

func (r *rehearsal) withinRTO() harness.Result {
	took := time.Duration(r.report.Phases.Recovered) * time.Millisecond
	d := r.delayInRecovery()
	missedLimit := r.seen.waited > r.o.RTO && !d.ExplainsOverrun(r.seen.waited-r.o.RTO)

	switch {
	case took > r.o.RTO && d.ExplainsOverrun(took-r.o.RTO):
		return result(harness.Inconclusive, "the recovery took %s, and the limit is %s, perhaps because %s", took, r.o.RTO, d)
	case took > 0:
		return result(heldIf(took <= r.o.RTO), "the recovery took %s; the limit is %s", took, r.o.RTO)
	case missedLimit && !r.report.Snapshot.Auth: // with authentication, a missing permission could hide a timely recovery
		return result(harness.Violated, "the cluster had not recovered after %s; the limit is %s", r.seen.waited.Round(time.Millisecond), r.o.RTO)
	}
	return result(harness.Inconclusive, "the members were not confirmed to serve the same data")
}

// delayInRecovery returns the delay that this machine's load caused during the fetch and the restore. It excludes the startup
// of the hosts, which happens between the two.
func (r *rehearsal) delayInRecovery() delay.Delay {
	s := r.seen
	inFetch := delay.External(s.evidence.Machine, s.fetchBegan, s.fetchBegan+s.fetched)
	d := delay.External(s.evidence.Machine, s.restoreBegan, s.restoreBegan+s.waited-s.fetched)
	d.Lost += inFetch.Lost
	d.Slowed += inFetch.Slowed
	return d
}

func (r *rehearsal) enoughKeys() harness.Result {
	if r.report.Keys == nil {
		return result(harness.Inconclusive, "the keys could not be counted: %s", r.seen.uncounted)
	}
	return atLeast("the number of keys", *r.report.Keys, r.o.MinKeys)
}

func atLeast(name string, value, minimum int64) harness.Result {
	return result(heldIf(value >= minimum), "%s is %d; the minimum is %d", name, value, minimum)
}

func heldIf(ok bool) harness.Verdict {
	if ok {
		return harness.Held
	}
	return harness.Violated
}
