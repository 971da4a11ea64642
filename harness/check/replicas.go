package check

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ReplicasAgree holds when every member has the same hash at the same revision.
type ReplicasAgree struct{ none }

// Name returns "replicas-agree".
func (ReplicasAgree) Name() string { return "replicas-agree" }

// Claim returns the statement that is true if the check passes.
func (ReplicasAgree) Claim() string {
	return "every member has the same data: their hashes match at the same revision"
}

// Judge compares the hashes. Compaction is replicated, and the drill waited until it was the same everywhere. If it still
// differs, the members do not share a history. A member that serves linearizable reads has applied everything. If its
// revision is still lower, it was built from other data.
func (ReplicasAgree) Judge(ev *harness.Evidence) harness.Result {
	var hashes []harness.MemberHash
	var missing, wrong []string
	for _, host := range ev.Hosts {
		switch h, asked := find(ev.Hashes, func(h harness.MemberHash) bool { return h.Host == host }); {
		case !asked:
			missing = append(missing, host+" was not queried")
		case h.Error == "" && h.Revision == 0:
			missing = append(missing, "the revision of the hash of "+host+" is unknown")
		case h.Error == "":
			hashes = append(hashes, h)
		case h.Reached != 0 && h.Reached < h.Revision && serves(ev, host):
			wrong = append(wrong, fmt.Sprintf("%s has applied its whole log and is at revision %d, not %d", host, h.Reached, h.Revision))
		default:
			missing = append(missing, fmt.Sprintf("the hash of %s is unknown: %s", host, h.Error))
		}
	}

	for _, h := range hashes {
		first := hashes[0]
		switch {
		case h.Revision != first.Revision:
			missing = append(missing, fmt.Sprintf("%s was hashed at revision %d and %s at %d, which cannot be compared", first.Host, first.Revision, h.Host, h.Revision))
		case h.CompactRevision != first.CompactRevision:
			wrong = append(wrong, fmt.Sprintf("%s is compacted at revision %d and %s at %d, and the difference persists", first.Host, first.CompactRevision, h.Host, h.CompactRevision))
		case h.Hash != first.Hash:
			wrong = append(wrong, fmt.Sprintf("at revision %d %s has hash %08x and %s has %08x", h.Revision, first.Host, first.Hash, h.Host, h.Hash))
		}
	}

	if len(hashes) == 0 {
		return conclude(wrong, append(missing, "no hash is known"), "")
	}
	return conclude(wrong, missing, "%d members have hash %08x at revision %d", len(hashes), hashes[0].Hash, hashes[0].Revision)
}

func serves(ev *harness.Evidence, host string) bool {
	v, asked := viewOf(ev.After, host)
	return asked && v.Error == "" && v.Serves
}

// DatasetIntact holds when all preloaded keys are there and unchanged.
type DatasetIntact struct{ none }

// Name returns "dataset-intact".
func (DatasetIntact) Name() string { return "dataset-intact" }

// Claim returns the statement that is true if the check passes.
func (DatasetIntact) Claim() string {
	return "the preloaded keys are present and unchanged, and the only other keys are those of the test clients"
}

// Judge compares the digests of keys, values and mod_revisions.
func (DatasetIntact) Judge(ev *harness.Evidence) harness.Result {
	if ev.DatasetAfter == nil {
		return notSeen("the cluster's final data was not read")
	}

	before := harness.Dataset{}
	after := *ev.DatasetAfter
	if ev.DatasetBefore != nil {
		before = *ev.DatasetBefore
	}
	newest := ""
	if after.Newest != before.Newest && after.Keys >= before.Keys {
		newest = fmt.Sprintf("; the most recently changed key is %q, which no test client wrote", after.Newest)
	}

	gone := after.Witnesses < ev.Witnesses
	writesKept := harness.Result{}
	if gone { // a restore may lose the damaged key together with other writes
		writesKept = NothingLost{}.Judge(ev)
	}

	switch {
	case after.Damaged != "":
		return violated(nil, "the cluster serves the damaged value of %s", after.Damaged)
	case gone && writesKept.Verdict == harness.Held:
		return violated(nil, "a damaged key under %s is missing, although all client writes were preserved", harness.WitnessPrefix)
	case before.Keys != after.Keys || before.Bytes != after.Bytes:
		return violated(nil, "%d keys (%d bytes) were preloaded, but %d keys (%d bytes) were found%s",
			before.Keys, before.Bytes, after.Keys, after.Bytes, newest)
	case ev.DatasetBefore != nil && before.Digest != after.Digest:
		return violated(nil, "all %d keys are present, but some have changed: their digest was %s and is now %s%s",
			after.Keys, before.Digest, after.Digest, newest)
	case gone && writesKept.Verdict == harness.Inconclusive:
		return notSeen("a damaged key is gone, and other writes may have been lost with it: %s", writesKept.Detail)
	case ev.DatasetBefore == nil:
		return held("no keys were preloaded, and none were found")
	}
	return held("all %d preloaded keys are unchanged", after.Keys)
}
