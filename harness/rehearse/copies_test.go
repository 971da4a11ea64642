package rehearse

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAPracticeCopyDoesNotStandForProductionWhoseJobHasStopped(t *testing.T) {
	stamp := func(ago time.Duration) string { return time.Now().UTC().Add(-ago).Format("20060102T150405Z") }
	// archive is one of the starter job. A restore keeps the member's name, and changes its ID and that of the cluster.
	archive := func(cluster int, ago time.Duration) stored {
		name := fmt.Sprintf("etcd-%s-r%d-%016x-m1.tar.age", stamp(ago), 1_799_422_000_000+cluster, cluster) // the revision resembles a time
		return stored{name, ago, snapshotWith(t, fmt.Sprint("m1#", cluster), 10*cluster)}
	}
	history := func(cluster, machine int, first, last time.Duration) stored {
		name := fmt.Sprintf(".etcd-%016x-%012x-m1.%s.history", cluster, machine, stamp(first))
		copied := time.Duration(machine) * time.Second // as by cp -r
		return stored{name, copied, fmt.Appendf(nil, "7\n%s\n", archive(cluster, last).name)}
	}
	const original, restored = 1, 2
	const machine, spare = 1, 2
	for name, c := range map[string]struct {
		files     []stored
		isInDoubt bool
		isAssumed bool
	}{
		"the original's job has stopped": {
			files:     []stored{archive(restored, time.Hour), archive(original, 3*oneDay), archive(restored, 4*oneDay), archive(original, 5*oneDay)},
			isInDoubt: true,
		},
		"both run, and the copy wrote last": {
			files:     []stored{archive(restored, time.Hour), archive(original, 2*time.Hour), archive(restored, oneDay), archive(original, 2*oneDay)},
			isInDoubt: true,
		},
		"the copy's job has stopped": {
			files: []stored{archive(original, time.Hour), archive(restored, 3*oneDay), archive(original, 4*oneDay)},
		},
		"the copy has pruned its archives of the time in which both ran": {
			files: []stored{
				archive(restored, time.Hour), history(restored, spare, 30*oneDay, time.Hour),
				archive(original, 20*oneDay), history(original, machine, 90*oneDay, 20*oneDay),
			},
			isInDoubt: true,
		},
		"the original has pruned its archives from before the copy": {
			files: []stored{
				archive(original, time.Hour), archive(original, 7*oneDay), history(original, machine, 90*oneDay, time.Hour),
				archive(restored, 5*oneDay), archive(restored, 9*oneDay), history(restored, spare, 9*oneDay, 5*oneDay),
			},
		},
		"a copy has the same cluster ID": {
			files:     []stored{archive(original, time.Hour), history(original, spare, 9*oneDay, time.Hour), history(original, machine, 90*oneDay, 5*oneDay)},
			isInDoubt: true,
		},
		"a machine was reinstalled": {
			files:     []stored{archive(original, time.Hour), history(original, spare, 4*oneDay, time.Hour), history(original, machine, 90*oneDay, 5*oneDay)},
			isAssumed: true,
		},
		"the name of a different host is the end of this one's": {
			files: []stored{
				{strings.Replace(archive(original, time.Hour).name, "m1", "dr-m1", 1), time.Hour, archive(original, 0).content},
				{strings.Replace(history(original, spare, oneDay, 0).name, "m1", "dr-m1", 1), time.Second, nil},
				history(original, machine, 2*oneDay, 2*time.Hour),
			},
		},
		"a recovery": {
			files:     []stored{archive(restored, time.Hour), archive(restored, 3*oneDay), archive(original, 4*oneDay)},
			isAssumed: true,
		},
		"two recoveries within an hour": {
			files:     []stored{archive(restored+1, time.Minute), archive(restored, 30*time.Minute), archive(original, time.Hour)},
			isAssumed: true,
		},
	} {
		dir := folderOf(t, c.files)
		for _, o := range []Options{{Snapshot: dir}, {Snapshot: dir, Member: "m1"}, {Snapshot: dir, Prefixes: []string{"/"}}} {
			r, err := chosen(t, o)
			if err != nil {
				t.Fatal(err)
			}
			finding, exists := verdicts(r.report)["not-a-copy"]
			isInDoubt := exists && finding.Verdict == harness.Inconclusive
			isAssumed := strings.Contains(strings.Join(r.report.Notes, "\n"), "assumed that a recovery")
			if cluster, exists := verdicts(r.report)["right-cluster"]; exists && cluster.Verdict != held && !c.isInDoubt {
				t.Errorf("%s: got the finding %q, want the right cluster", name, cluster.Detail)
			}
			if isInDoubt != c.isInDoubt || isAssumed != c.isAssumed {
				t.Errorf("%s, member %q, keys %q: got the finding %q and the notes %q, want inconclusive: %t, an assumption: %t",
					name, o.Member, o.Prefixes, finding.Detail, r.report.Notes, c.isInDoubt, c.isAssumed)
			}
		}
	}
}
