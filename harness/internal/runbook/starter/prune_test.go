package starter_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/recovery"
)

const (
	day = 24 * time.Hour

	production = "00000000000000a1"
	restored   = "00000000000000a2"
	practice   = "00000000000000b1"
	staging    = "00000000000000c1"

	ownMachine   = "0000000000d1"
	spareMachine = "0000000000d2"
)

// jobFunctions returns backup.sh without the line that runs it, and with the settings of a host m1.
func jobFunctions(t *testing.T) string {
	t.Helper()
	dir := cluster(t, nil)
	facts, err := drill.ReadCluster(drill.Options{Cluster: dir})
	if err != nil {
		t.Fatal(err)
	}
	set, err := starter.NewSet(recovery.StarterTemplates(), facts)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := set.AddBackupJob(); err != nil {
		t.Fatal(err)
	}
	script, err := os.ReadFile(filepath.Join(dir, jobScript))
	if err != nil {
		t.Fatal(err)
	}
	return between(t, string(script), "#!", "\nif [[ $# == 2") + "\nexport LC_ALL=C; host=m1 keep=28 keep_days=7 staging_dir=$PWD machine=" + ownMachine + "\n"
}

// jobRun is one run of the job, from the moment at which it has stored its archive.
type jobRun struct {
	real, clock time.Time
	cluster     string
	revision    int
	machine     string
}

func (r jobRun) archive() string {
	return fmt.Sprintf("etcd-%s-r%d-%s-m1.tar.age", r.clock.Format("20060102T150405Z"), r.revision, r.cluster)
}

// pruneAfterEach returns the archives that each run has left in a directory with some files, and the runs that have failed.
func pruneAfterEach(t *testing.T, settings string, files []string, runs []jobRun) (left [][]string, failed []int) {
	t.Helper()
	dir := t.TempDir()
	for _, name := range files {
		write(t, filepath.Join(dir, "store", name), "")
	}
	// A real store would wait for the disk thousands of times.
	script := jobFunctions(t) + settings + `
		set +e; mkdir -p store; destination=$PWD/store
		store() { "${@:2}" >"$destination/$1"; }
		run() { : >"store/$1"; (set -e; cluster_id=$2 db_revision=$3 machine=$4 stamp=${1:5:16}; prune "$1") &>/dev/null; echo $? store/etcd-*; }
	`
	for _, r := range runs {
		script += fmt.Sprintln("run", r.archive(), r.cluster, r.revision, r.machine)
	}
	for line := range strings.Lines(bash(t, dir, script)) {
		words := strings.Fields(strings.ReplaceAll(line, "store/", ""))
		if words[0] != "0" {
			failed = append(failed, len(left))
		}
		left = append(left, words[1:])
	}
	if len(left) != len(runs) {
		t.Fatalf("got %d lines for %d runs: %v", len(left), len(runs), left)
	}
	return left, failed
}

var newYear = time.Date(2030, time.January, 1, 0, 5, 0, 0, time.UTC)

// yearOfRuns has a run each day, and something unusual every few weeks. The other clusters have the same host name.
func yearOfRuns(random *rand.Rand) (runs []jobRun) {
	now, revision, own := newYear, 1000, production
	var offset time.Duration
	run := func(count int, step time.Duration, others ...string) {
		for range count {
			now = now.Add(step)
			revision += random.IntN(3)
			runs = append(runs, jobRun{now, now.Add(offset), own, revision, ownMachine})
			for _, other := range others {
				runs = append(runs, jobRun{now, now, other, revision + 1e9, spareMachine})
			}
		}
	}
	wrongClock := func(by time.Duration) {
		offset = by + time.Duration(len(runs))*time.Second
		run(1+random.IntN(12), day)
		offset = 0
	}
	byHand := func() { run(10+random.IntN(10), time.Minute) }
	missRuns := func() { now = now.Add(time.Duration(20+random.IntN(40)) * day) }

	events := []func(){
		byHand,
		missRuns,
		func() { missRuns(); byHand() },
		func() { wrongClock(-3000 * day) },
		func() { wrongClock(-5 * day) },
		func() { wrongClock(3000 * day) },
		func() { run(10, day, practice) },
		func() { run(10, day, staging) },
		func() { own, revision = restored, revision+1e9 },
	}
	for _, at := range random.Perm(len(events)) {
		run(10, day)
		events[at]()
	}
	for end := max(365*day, now.Sub(newYear)+10*day); now.Sub(newYear) < end; {
		run(1, day)
	}
	return runs
}

func TestAYearOfPruningRemovesOnlyOwnSurplusAndOldArchives(t *testing.T) {
	needs.Declare(t, needs.CPU)
	const seed, keep = 1, 8
	strangers := []string{"etcd-20200101T000000Z-m1.tar.age", "etcd-20200101T000000Z-" + production + "-m2.tar.age", "etcd-notes.txt"}
	runs := yearOfRuns(rand.New(rand.NewPCG(seed, 0)))
	left, failed := pruneAfterEach(t, fmt.Sprint("keep=", keep), strangers, runs)
	if len(failed) > 0 {
		t.Fatalf("seed %d: the runs %v have failed, want none", seed, failed)
	}

	var stored []jobRun
	for i, now := range runs {
		stored = append(stored, now)
		var remaining []jobRun
		newer, days := 0, map[string]bool{}
		for _, r := range slices.Backward(stored) {
			// A jump of the clock can make one day look like two, and so can the jump back.
			isNeeded := r.cluster != now.cluster || newer < keep || len(days) < 5 || now.real.Sub(r.real) < 5*day
			if slices.Contains(left[i], r.archive()) {
				remaining = append(remaining, r)
			} else if isNeeded {
				t.Fatalf("seed %d: %s at %s has removed %s of %s", seed, now.archive(), now.real, r.archive(), r.real)
			}
			if r.cluster == now.cluster {
				newer++
				days[r.real.Format(time.DateOnly)] = true
			}
		}
		slices.Reverse(remaining)
		stored = remaining
	}

	g := NewWithT(t)
	last := runs[len(runs)-1]
	g.Expect(left[len(left)-1]).To(ContainElements(strangers))
	stored = slices.DeleteFunc(stored, func(r jobRun) bool { return r.cluster != last.cluster || r.clock.After(last.clock) })
	g.Expect(last.real.Sub(stored[0].real)).To(BeNumerically("~", 7*day+day/2, day), "the age of the oldest archive")
}

func dailyRuns(count int) (runs []jobRun) {
	for i := range count {
		now := newYear.Add(time.Duration(i) * day)
		runs = append(runs, jobRun{now, now, production, 100 + i, ownMachine})
	}
	return runs
}

func TestPruningFollowsTheSettings(t *testing.T) {
	for settings, want := range map[string]int{"keep=1": 8, "keep=1 keep_days=2": 3, "keep=10": 10, "keep=all": 12} {
		left, failed := pruneAfterEach(t, settings, nil, dailyRuns(12))
		if got := len(left[11]); got != want || failed != nil {
			t.Errorf("%s: got %d archives and the failures %v, want %d and none", settings, got, failed, want)
		}
	}
}

func TestPruningIncludesTheArchivesWithoutARevision(t *testing.T) {
	runs := dailyRuns(3)
	left, _ := pruneAfterEach(t, "keep=1 keep_days=1", []string{"etcd-20200101T000000Z-" + production + "-m1.tar.age"}, runs)
	NewWithT(t).Expect(left[2]).To(ConsistOf(runs[1].archive(), runs[2].archive()))
}

func TestAClusterThatHasLostItsDataRemovesNothing(t *testing.T) {
	runs := dailyRuns(8)
	for i := 2; i < len(runs); i++ {
		runs[i].revision = i
	}
	left, failed := pruneAfterEach(t, "keep=1 keep_days=1", nil, runs)
	g := NewWithT(t)
	g.Expect(failed).To(Equal([]int{2, 3, 4, 5, 6, 7}))
	g.Expect(left[7]).To(HaveLen(8))
}

// A clone of the machines keeps the cluster ID, and so does a restore with the same --initial-cluster-token.
func TestACopyWithTheSameClusterIDNeitherRemovesNorStopsTheOriginalsBackups(t *testing.T) {
	g := NewWithT(t)
	runs := dailyRuns(8)
	for i := 2; i < 7; i++ {
		runs[i].machine = spareMachine
		runs[i].revision += 1e9
	}
	left, failed := pruneAfterEach(t, "keep=1 keep_days=1", nil, runs)
	g.Expect(left[6]).To(ConsistOf(runs[0].archive(), runs[1].archive(), runs[5].archive(), runs[6].archive()))
	g.Expect(failed).To(BeEmpty())
	g.Expect(left[7]).To(ConsistOf(runs[1].archive(), runs[5].archive(), runs[6].archive(), runs[7].archive()))
}

func TestACopyRemovesNothingOfAnOriginalWhoseHistoryWasRenamed(t *testing.T) {
	runs := dailyRuns(6)
	renamed := ".etcd-" + production + "-" + spareMachine + "-m1.20200101T000000Z.history.old"
	left, _ := pruneAfterEach(t, "keep=1 keep_days=1", []string{renamed, runs[0].archive()}, runs[1:])
	NewWithT(t).Expect(left[4]).To(ConsistOf(runs[0].archive(), runs[4].archive(), runs[5].archive()))
}

func TestANewHistoryKeepsTheTimeOfTheFirstBackup(t *testing.T) {
	const first = ".etcd-" + production + "-" + ownMachine + "-m1.20200101T000000Z.history"
	got := bash(t, t.TempDir(), jobFunctions(t)+`
		cluster_id=`+production+` stamp=20300101T000000Z listing=`+first+`.old
		find_history_file || echo "$history_file"`)
	NewWithT(t).Expect(got).To(Equal(first + "\n"))
}
