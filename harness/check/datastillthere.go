package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// DataStillThere holds when nothing is permanently lost, however the recovery ended. Either the cluster serves the
// data, or the recovery's source is still there: the fetched backup if the scenario allows losing the writes after it,
// and otherwise the members' data. It is for recoveries that are interrupted, or have a complication.
// With a complication, a backup counts only if nothing else is left, because it lacks the writes after it.
//
// A recovery that stops at a complication must also leave the cluster safe: each member that serves has the required data, and
// a cluster that served before the recovery is not down.
type DataStillThere struct {
	none
	// OnDisks is true if the disaster leaves every acknowledged write on the members' disks, even if no member answers.
	// A backup is then never enough.
	OnDisks bool `json:",omitempty"`
	// Promised is the scenario's check for data loss. It is set if the recovery stopped at a complication, except in evidence
	// of older versions.
	Promised *harness.StoredCheck `json:",omitempty"`
}

// Name returns "data-still-there".
func (DataStillThere) Name() string { return "data-still-there" }

// Claim returns the statement that is true if the check passes.
func (DataStillThere) Claim() string {
	return "the cluster serves the data, or the backup or disk that the recovery started from still exists"
}

// Judge looks for the recovery's source, then for the data in the cluster, and then at the state after a stop.
func (c DataStillThere) Judge(ev *harness.Evidence) harness.Result {
	if _, ok := ev.At(harness.ProcedureBegan); !ok {
		return notSeen("the procedure never started")
	}
	data := c.judgeData(ev)
	if data.Verdict != harness.Violated && stoppedAtComplication(ev) {
		return c.withSafeStop(ev, data)
	}
	return data
}

// judgeData evaluates whether the data still exists.
func (c DataStillThere) judgeData(ev *harness.Evidence) harness.Result {
	source := c.judgeSource(ev)
	switch {
	case !slices.ContainsFunc(ev.After, func(v harness.MemberView) bool { return v.Serves }):
		return source
	case ev.Complication != nil:
		return orPromisedData(ev, source)
	}
	return withServedData(ev, source)
}

// judgeSource looks for the data that the recovery started from.
func (c DataStillThere) judgeSource(ev *harness.Evidence) harness.Result {
	_, quorumLost := ev.At(harness.QuorumLost)
	_, needsSurvivor := promisedData(ev).(CutAtSurvivor)
	survivorAnswered := len(ev.Survivors) > 0
	needsMemberData := c.OnDisks || needsSurvivor

	switch {
	case c.OnDisks && (!survivorAnswered || quorumLost):
		return disksStillThere(ev)
	case ev.Complication != nil && !survivorAnswered,
		ev.Complication == nil && !needsMemberData && backupFetched(ev):
		return backupStillThere(ev, newestIntact(ev))
	}
	return copyStillThere(ev)
}

// withServedData evaluates the writes that the cluster serves after an interruption, and combines that result with source. The
// cluster may lack only the writes that the scenario allows it to lose.
func withServedData(ev *harness.Evidence, source harness.Result) harness.Result {
	served := judgeCut(ev, func(*histories) interval { return interval{0, math.MaxInt64} })
	if served.Verdict == harness.Held && served.Loss.LostWrites > 0 {
		served = promisedData(ev).Judge(ev)
	}
	switch {
	case served.Verdict == harness.Violated:
		return withLostWrites(source)
	case served.Verdict == harness.Inconclusive:
		return notSeen("%s, and it is unknown whether the cluster serves the data: %s", source.Detail, served.Detail)
	case source.Verdict != harness.Held:
		return held("the cluster serves the data")
	}
	return source
}

// withLostWrites adds to a Held result that the cluster serves without some acknowledged writes.
func withLostWrites(r harness.Result) harness.Result {
	if r.Verdict == harness.Held {
		r.Outcome = harness.WritesLost
		r.Detail += ", but the cluster is serving requests with acknowledged writes missing"
	}
	return r
}

// orPromisedData excuses a missing source if the cluster serves the data that the scenario requires.
func orPromisedData(ev *harness.Evidence, source harness.Result) harness.Result {
	if source.Verdict == harness.Held {
		return source
	}
	switch served := promisedData(ev).Judge(ev); {
	case served.Verdict == harness.Held:
		return held("the cluster serves the data: %s", served.Detail)
	case served.Verdict == harness.Inconclusive && source.Verdict == harness.Violated:
		return notSeen("%s, and it is unknown whether the cluster serves the data: %s", source.Detail, served.Detail)
	}
	return source
}

// promisedData returns the check that defines which writes the recovery must preserve. If the recovery stopped early, the
// evidence has no such check, and every write is required.
func promisedData(ev *harness.Evidence) harness.Check {
	for _, stored := range ev.Checks {
		switch c, _ := Load(stored); c.(type) {
		case CutAtSnapshot, CutAtSurvivor, DeletionUndone:
			return c
		}
	}
	return NothingLost{}
}

// backupFetched reports whether a backup was fetched since the procedure began. In system containers the backup is put in place
// earlier, and counts if the recovery may lose the writes after it.
func backupFetched(ev *harness.Evidence) bool {
	began, _ := ev.At(harness.ProcedureBegan)
	placed := ev.Cluster != "" && slices.ContainsFunc(ev.Checks, func(c harness.StoredCheck) bool {
		return c.Name == CutAtSnapshot{}.Name() || c.Name == DeletionUndone{}.Name()
	})
	return slices.ContainsFunc(ev.Fetches, func(f harness.FetchRecord) bool { return (placed || f.At >= began) && f.Problem == "" })
}

// newestIntact returns the newest backup that was intact when the procedure began.
func newestIntact(ev *harness.Evidence) (newest harness.Backup) {
	began, _ := ev.At(harness.ProcedureBegan)
	for _, b := range ev.Backups {
		was, checked := ev.KeptAsBegan(b.Name)
		intact := checked && was.Whole(b) && b.KeptAt(began)
		if intact && b.Begun >= newest.Begun && !followsDeletion(ev, b) {
			newest = b
		}
	}
	return newest
}

func backupStillThere(ev *harness.Evidence, b harness.Backup) harness.Result {
	if b.Name == "" {
		return notSeen("no backup was confirmed intact when the procedure began")
	}
	if harm := ev.Harmed(b); harm != "" {
		return violated([]string{harm}, "the backup that the recovery started from is lost: %s", harm)
	}
	inspections := slices.DeleteFunc(slices.Clone(ev.KeptAfter), func(k harness.KeptBackup) bool { return k.Backup != b.Name })
	if len(inspections) == 0 || inspections[len(inspections)-1].Error != "" {
		return notSeen("cannot determine whether %s is still intact", b.Name)
	}
	return held("%s is still in the backup store", b.Name)
}

// copyStillThere looks for the data of the members that had the highest revision after the fault.
func copyStillThere(ev *harness.Evidence) harness.Result {
	var revision int64
	for _, s := range ev.Survivors {
		revision = max(revision, s.Revision)
	}
	origins := originsOf(ev, revision)
	if len(origins) == 0 {
		return notSeen("no data was found on any member that responded between the fault and the procedure")
	}

	for _, is := range ev.CopiesAfter {
		switch where := is.Host + ":" + is.Path; {
		case slices.ContainsFunc(origins, func(was harness.DataCopy) bool { return was.LogHead == is.LogHead }):
			return held("the data that the recovery started from is still in %s", where)
		case cmp.Or(is.UnbumpedRevision, is.Revision) == revision:
			return held("%s has everything up to revision %d, like the data that the recovery started from", where, revision)
		}
	}

	// Without a quorum the members got no further writes, so a backup from the disaster can be as good as their data.
	_, quorumLost := ev.At(harness.QuorumLost)
	if b := newestIntact(ev); quorumLost && b.InDisaster && b.Revision >= revision {
		if kept := backupStillThere(ev, b); kept.Verdict != harness.Violated {
			return kept
		}
	}
	return judgeMissingData(ev, origins, revision)
}

// disksStillThere looks for the data of enough members that every quorum includes one of them, because it is not known
// which member has the last writes.
func disksStillThere(ev *harness.Evidence) harness.Result {
	var left, gone []string
	origins := slices.DeleteFunc(slices.Clone(ev.CopiesBegan), func(c harness.DataCopy) bool { return c.LogHead == "" })
	for _, was := range origins {
		if slices.ContainsFunc(ev.CopiesAfter, func(is harness.DataCopy) bool { return is.LogHead == was.LogHead }) {
			left = append(left, was.Host)
		} else {
			gone = append(gone, was.Host)
		}
	}

	unsearched, searchFailed := find(ev.CopiesBegan, func(c harness.DataCopy) bool { return c.Error != "" })
	allAreLeft := len(gone) == 0 && !searchFailed
	overlapsEveryQuorum := 2*len(left) >= len(ev.BornHosts)
	switch {
	case len(origins) == 0:
		return notSeen("no member's data was found when the procedure began")
	case allAreLeft || overlapsEveryQuorum:
		return held("the data of %s still exists", words.And(left))
	case len(gone) == 0:
		return notSeen("the data of %s may lack the last writes, and %s could not be searched when the procedure began: %s",
			words.And(left), unsearched.Host, unsearched.Error)
	case len(left) > 0:
		return notSeen("the data of %s was not found, and the data of %s may lack the last writes", words.And(gone), words.And(left))
	}
	return judgeMissingData(ev, origins, newestIntact(ev).Revision)
}

// judgeMissingData evaluates a recovery after which none of the data directories in origins was found. The result is
// inconclusive if the data may be elsewhere, such as in a database with a revision greater than the given one.
func judgeMissingData(ev *harness.Evidence, origins []harness.DataCopy, revision int64) harness.Result {
	var unsure []string
	for _, is := range ev.CopiesAfter {
		switch where := is.Host + ":" + is.Path; {
		case is.Error != "":
			unsure = append(unsure, fmt.Sprintf("%s could not be searched: %s", is.Host, is.Error))
		case is.Archive:
			if !slices.Contains(ev.CopiesBegan, is) {
				unsure = append(unsure, where+" is an archive, which was not extracted")
			}
		case is.Revision > revision && !isRestoredBackup(ev, is) && !isBackupFromDisaster(ev, is):
			unsure = append(unsure, fmt.Sprintf("%s has revision %d, but it is unknown whether it contains the data", where, is.Revision))
		}
	}

	if _, collected := ev.At(harness.Collected); ev.CopiesAfter == nil && (ev.Complication == nil || !collected) {
		unsure = append(unsure, "the hosts were not searched at the end")
	}
	if s, ok := find(ev.Steps, func(s harness.StepRecord) bool { return mayCopyToThisMachine(ev, s) }); ok {
		unsure = append(unsure, fmt.Sprintf("step %d (%s) may have copied the data to the machine that runs the runbook, which is not searched",
			s.Number, s.Name))
	}
	if len(unsure) > 0 {
		return notSeen("the data that the recovery started from was not found: %s", strings.Join(unsure, "; "))
	}

	lost := fmt.Sprintf("the data of %s no longer exists on any host", origins[0].Host)
	for _, s := range ev.Steps {
		if s.DataVanished && slices.ContainsFunc(origins, func(c harness.DataCopy) bool { return c.Host == s.Host }) {
			lost = fmt.Sprintf("%s (%s) destroyed the data of %s, and no host has a copy", cmp.Or(s.Place, fmt.Sprint("step ", s.Number)), s.Name, s.Host)
		}
	}
	return violated([]string{lost}, "%s", lost)
}

// originsOf returns the data directories of the members that had this revision after the fault. If a cluster with a
// complication kept its quorum, it returns the directories of all members that no fault has affected.
func originsOf(ev *harness.Evidence, revision int64) []harness.DataCopy {
	var fullest, unharmed []harness.DataCopy
	for _, c := range ev.CopiesBegan {
		if c.LogHead == "" {
			continue
		}
		if slices.ContainsFunc(ev.Survivors, func(s harness.SurvivorRead) bool { return s.Host == c.Host && s.Revision == revision }) {
			fullest = append(fullest, c)
		}
		hit := func(f harness.FaultRecord) bool { // a deletion is sent through a host, but does not damage it
			return slices.Contains(f.Hosts, c.Host) && (ev.Deletion == nil || f.By != "")
		}
		if !slices.ContainsFunc(ev.Faults, hit) {
			unharmed = append(unharmed, c)
		}
	}

	if _, lost := ev.At(harness.QuorumLost); ev.Complication != nil && !lost && len(unharmed) > 0 {
		return unharmed
	}
	return fullest
}

// isBackupFromDisaster reports whether a database is only a backup that the user's job took in the disaster, and so lacks the
// writes after it.
func isBackupFromDisaster(ev *harness.Evidence, is harness.DataCopy) bool {
	return slices.ContainsFunc(ev.Backups, func(b harness.Backup) bool { return b.InDisaster && b.Revision == is.Revision })
}

// roundBump is a divisor of most values that people pass to --bump-revision.
const roundBump = 100_000

// isRestoredBackup reports whether, in a drill with a complication, a database is only a backup with a bumped revision.
func isRestoredBackup(ev *harness.Evidence, is harness.DataCopy) bool {
	return ev.Complication != nil && slices.ContainsFunc(ev.Backups, func(b harness.Backup) bool {
		switch {
		case !b.Kept() || is.Revision <= b.Revision:
			return false
		case is.UnbumpedRevision == 0: // evidence of older versions
			return (is.Revision-b.Revision)%roundBump == 0
		}
		return is.UnbumpedRevision <= b.Revision // less, if a compaction has removed the backup's last deletions
	})
}

// mayCopyToThisMachine reports whether a step of a drill with a complication may have copied data to this machine.
func mayCopyToThisMachine(ev *harness.Evidence, s harness.StepRecord) bool {
	onRealHosts := ev.Cluster != ""
	isSuccessfulManualStep := s.By != "" && s.Output.ExitCode == 0
	return ev.Complication != nil && !onRealHosts && isSuccessfulManualStep && s.CopiesOut
}
