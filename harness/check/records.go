package check

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// RecordsKept holds when every application still lists the records that its write command has acknowledged, after the recovery
// and after the power failure test. A write that failed or timed out may or may not be listed.
//
// An application that keeps its records in etcd may lose those after etcd's recovery point, which other checks judge. Any
// application may lose those within its RPO. A record that the recovered cluster's application acknowledged must never be lost.
type RecordsKept struct{ none }

// Name returns "records-kept".
func (RecordsKept) Name() string { return "records-kept" }

// Claim returns the statement that is true if the check passes.
func (RecordsKept) Claim() string {
	return "every application has kept the records that it acknowledged"
}

// Judge compares the acknowledged records with the listings.
func (RecordsKept) Judge(ev *harness.Evidence) harness.Result {
	var lost, unseen, kept, numbers []string
	for _, app := range applicationsThat(ev, showsRecords) {
		if app.Records == nil {
			continue
		}
		switch r := CountRecords(ev, app); {
		case r.Unknown != "":
			unseen = append(unseen, fmt.Sprintf("the records of the application %s were not compared: %s", app.Name, r.Unknown))
		case r.Lost > r.Allowed:
			lost = append(lost, r.describe(app))
			numbers = append(numbers, r.offending...)
		case r.Lost > 0:
			kept = append(kept, r.describe(app))
		default:
			kept = append(kept, fmt.Sprintf("%s has all %d acknowledged records", app.Name, r.Acked))
		}
	}
	switch {
	case len(lost) > 0:
		return violated(numbers, "%s", strings.Join(lost, "; "))
	case len(unseen)+len(kept) == 0:
		return notSeen("no application has written records")
	}
	return conclude(nil, unseen, "%s", strings.Join(kept, "; "))
}

// RecordCount is what became of an application's records.
type RecordCount struct {
	Acked, Lost int64
	Allowed     int64         // how many of Lost the application may lose
	LostSpan    time.Duration // from the first lost acknowledgement to the last
	Unknown     string        // why the loss is unknown; "" if it is known

	offending    []string
	inPowerTests bool // the records that must not be lost were still there after the recovery
}

// CountRecords compares the writes of an application that has records with its listings.
func CountRecords(ev *harness.Evidence, app harness.ApplicationRecord) (r RecordCount) {
	listings := slices.DeleteFunc(slices.Clone(app.Records.Listings), func(l harness.RecordListing) bool { return l.Stage == harness.BeforeStrike })
	var lost []harness.RecordWrite
	beforeFault := 0
	for w, err := range ev.Ledger.RecordWrites() {
		if err != nil {
			return RecordCount{Unknown: "the operation log cannot be read: " + err.Error()}
		}
		if w.Application != app.Name || !w.Acked {
			continue
		}
		r.Acked++
		if w.Return < ev.Marks[harness.Struck] {
			beforeFault++
		}
		if slices.ContainsFunc(listings, func(l harness.RecordListing) bool { return l.Problem == "" && w.Return <= l.At && !l.Has(w.Number) }) {
			lost = append(lost, w)
		}
	}

	switch {
	case len(listings) == 0:
		r.Unknown = "it was not seen to work after the recovery"
	case beforeFault == 0:
		r.Unknown = "it acknowledged no record before the fault"
	case len(lost) > 0:
		r.countLost(ev, *app.Records, lost, listings[0])
	}
	if unusable, ok := find(listings, func(l harness.RecordListing) bool { return l.Problem != "" }); ok && r.Lost == r.Allowed {
		r.Unknown = unusable.Problem
	}
	return r
}

// countLost divides the lost records into those that may be lost and the others. recovered is the listing after the recovery.
func (r *RecordCount) countLost(ev *harness.Evidence, records harness.NumberedRecords, lost []harness.RecordWrite, recovered harness.RecordListing) {
	r.Lost = int64(len(lost))
	r.LostSpan = lost[len(lost)-1].Return - lost[0].Return

	replaced, isReplaced := ev.At(harness.HistoryReplaced)
	from := time.Duration(math.MaxInt64)
	until := max(replaced, ev.Marks[harness.ProcedureBegan], ev.Marks[harness.TookEffect])
	if records.RPO > 0 {
		from = ev.Marks[harness.Struck] - records.RPO
	}
	if records.InEtcd && isReplaced {
		point, unknown := recoveryPoint(ev)
		from = min(from, point)
		r.Unknown = unknown
	}

	r.inPowerTests = recovered.Problem == ""
	for _, w := range lost {
		if w.Return >= from && w.Call < until {
			r.Allowed++
			continue
		}
		r.Unknown = ""
		r.inPowerTests = r.inPowerTests && recovered.Has(w.Number)
		r.offending = append(r.offending, fmt.Sprintf("record %d of %s, acknowledged at %.3fs", w.Number, w.Application, w.Return.Seconds()))
	}
}

// recoveryPoint returns when the last of the traffic's writes that the recovery preserved was sent. etcd has also preserved every
// write that it had acknowledged by then. If that time is unknown, recoveryPoint returns 0 and the reason.
func recoveryPoint(ev *harness.Evidence) (at time.Duration, unknown string) {
	found := judgeCut(ev, func(*histories) interval { return interval{0, math.MaxInt64} })
	if found.Loss == nil {
		return 0, "they are in etcd, whose recovery point is unknown"
	}
	h, err := readHistories(ev)
	if err != nil {
		return 0, "the operation log cannot be read: " + err.Error()
	}
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return 0, "the operation log cannot be read: " + err.Error()
		}
		if isAckedChange(&o) && o.Revision <= found.Loss.Cut && h.eraOf(&o) == oldEra && !h.isOfInterimCluster(&o) {
			at = max(at, o.SentAt())
		}
	}
	return at, ""
}

func (r RecordCount) describe(app harness.ApplicationRecord) string {
	text := fmt.Sprintf("the application %s lost %d of %d acknowledged records", app.Name, r.Lost, r.Acked)
	if r.Lost > 1 {
		text += ", spanning " + words.Seconds(r.LostSpan)
	}

	var limits []string
	if app.Records.InEtcd {
		limits = append(limits, "etcd's own loss")
	}
	if app.Records.RPO > 0 {
		limits = append(limits, "its RPO of "+app.Records.RPO.String())
	}
	switch limit := strings.Join(limits, " or "); {
	case r.Allowed == r.Lost:
		return text + ", all within " + limit
	case r.Allowed > 0:
		text += fmt.Sprintf(", of which only %d are within %s", r.Allowed, limit)
	}
	if r.inPowerTests {
		text += ", in the power failure test"
	}
	return text
}
