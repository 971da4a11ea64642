package snapshot

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

func TestBackupsShareAClusterByMembersAndALineageByLess(t *testing.T) {
	own := ofCluster("a.db", "m1")
	own.facts.LeaseUID = "uid"
	for name, c := range map[string]struct {
		other dataset.Facts
		want  string
	}{
		"the same member": {*own.facts, "cluster true, lineage true"},
		"no members":      {dataset.Facts{}, "cluster true, lineage true"},
		"only the name":   {dataset.Facts{Members: []string{"m1"}}, "cluster false, lineage true"},
		"only the ID":     {dataset.Facts{Members: []string{"n1"}, MemberIDs: own.facts.MemberIDs}, "cluster false, lineage false"},
		"only Kubernetes": {dataset.Facts{Members: []string{"n1"}, LeaseUID: "uid"}, "cluster false, lineage true"},
	} {
		other := &backup{facts: &c.other}
		for a, b := range map[*backup]*backup{own: other, other: own} {
			if got := fmt.Sprintf("cluster %t, lineage %t", sameCluster(a, b), sameLineage(a, b)); got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}

func TestAMemberSelectsItsSeriesAndTheDamagedBackupsThatMayBeItsOwn(t *testing.T) {
	own := ofCluster("a-1.db", "m1")
	foreign := func(name string) *backup { return ofCluster(name, "n1") }
	for name, c := range map[string]struct {
		files []*backup
		want  string
	}{
		"another series":               {[]*backup{foreign("b-1.db"), own}, "a-1.db"},
		"a shared series":              {[]*backup{foreign("a-2.db"), own}, "a-1.db"},
		"the job changed its cluster":  {[]*backup{aged(-day, foreign("a-2.db")), own}, "a-2.db a-1.db"},
		"it did so long ago":           {[]*backup{foreign("a-4.db"), foreign("a-3.db"), foreign("a-2.db"), own}, ""},
		"damage in its series":         {[]*backup{damagedBackup("a-2.db"), own}, "a-2.db a-1.db"},
		"damage of an unknown cluster": {[]*backup{damagedBackup("b-1.db"), own}, "b-1.db a-1.db"},
		"damage of another cluster":    {[]*backup{damagedBackup("b-2.db"), foreign("b-1.db"), own}, "a-1.db"},
		"damage in another folder":     {[]*backup{damagedBackup("b/1.db"), own}, "a-1.db"},
		"a log":                        {[]*backup{inMemory("backup.log", someText), own}, "a-1.db"},
		"nothing but damage":           {[]*backup{damagedBackup("b-1.db")}, "b-1.db"},
		"an unreadable backup":         {[]*backup{unreadable(damagedBackup("b-2.db")), foreign("b-1.db")}, "b-2.db"},
		"an unreadable log":            {[]*backup{unreadable(inMemory("backup.log", someText))}, ""},
	} {
		if got := namesOf(choiceOf(c.files...).ofMember(t.Context(), "m1")); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestBackupsOfOtherClustersAreNamedOnce(t *testing.T) {
	own := ofCluster("a-1-2020-06-10.db", "m1")
	otherID := func(b *backup) *backup {
		b.facts.MemberIDs = []string{"other"}
		return b
	}
	archived := aged(2*day, damagedBackup("old/b.db"))
	archived.archived = "GLACIER"
	encoded := ofCluster("b.json", "n1")
	encoded.bytes = minDatabase
	for name, c := range map[string]struct {
		others []*backup
		want   int
	}{
		"another series of this cluster":   {[]*backup{ofCluster("b.db", "m1")}, 0},
		"a series of another cluster":      {[]*backup{ofCluster("b-2020-06-10-0001.db", "n1"), ofCluster("b-2020-06-10-0000.db", "n1")}, 1},
		"an old series of another cluster": {[]*backup{aged(2*day, ofCluster("b.db", "n1"))}, 1},
		"another cluster in the same run":  {[]*backup{ofCluster("a-1-2020-06-10-0001.db", "n1")}, 1},
		"a copy of an earlier run":         {[]*backup{ofCluster("a-1-2020-06-01.db", "n1")}, 0},
		"a cluster with the same names":    {[]*backup{otherID(ofCluster("b.db", "m1"))}, 1},
		"this cluster before a restore":    {[]*backup{aged(2*day, otherID(ofCluster("b.db", "m1")))}, 0},
		"an upload":                        {[]*backup{damagedBackup("b.db.tmp")}, 0},
		"a text":                           {[]*backup{inMemory("nodes", someText)}, 0},
		"small JSON":                       {[]*backup{damagedBackup("b.json")}, 0},
		"large JSON":                       {[]*backup{encoded}, 1},
		"damage":                           {[]*backup{damagedBackup("b.db")}, 1},
		"old damage":                       {[]*backup{aged(2*day, damagedBackup("b.db"))}, 0},
		"old damage in another folder":     {[]*backup{aged(2*day, damagedBackup("old/b.db"))}, 1},
		"an old archive":                   {[]*backup{archived}, 0},
	} {
		if got := len(choiceOf(append(c.others, own)...).otherClusters(t.Context(), own)); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestABackupFromJustBeforeARestoreIsNotOfADifferentCluster(t *testing.T) {
	const url = "https://m1:2380"
	own := aged(0, ofCluster("a.db", "m1"))
	own.facts.PeerURLs, own.facts.Compacted = []string{url}, 1_000_000_000
	for name, c := range map[string]struct {
		age      time.Duration
		url      string
		revision int64
		want     int
	}{
		"before the restore":        {time.Minute, url, 7, 0},
		"on other hosts":            {time.Minute, "https://staging:2380", 7, 1},
		"written after the restore": {-time.Minute, url, 7, 1},
		"behind only a compaction":  {time.Minute, url, 999_995_000, 1},
		"with later revisions":      {time.Minute, url, 1_000_000_007, 1},
	} {
		other := aged(c.age, ofCluster("b.db", "m1"))
		other.facts.MemberIDs, other.facts.PeerURLs, other.facts.Revision = []string{"other"}, []string{c.url}, c.revision
		if got := choiceOf(other, own).otherClusters(t.Context(), own); len(got) != c.want {
			t.Errorf("%s: got the other clusters %q, want %d", name, got, c.want)
		}
	}
}

func TestACopyIsAnotherClusterWhileTheOriginalWritesToo(t *testing.T) {
	// run returns the archives of seven hosts. Each generation is a restore of the one before.
	run := func(generation int64, age time.Duration) (files []*backup) {
		for host := range 7 {
			name := fmt.Sprintf("etcd-%s-%016x-m%d.tar.age", tonight.Add(-age).Format("20060102T150405Z"), generation, host)
			b := aged(age, ofCluster(name, "m1"))
			b.facts.MemberIDs, b.facts.PeerURLs = []string{fmt.Sprint(generation)}, []string{"https://m1:2380"}
			b.facts.Compacted, b.facts.Revision = generation*1_000_000_000, generation*1_000_000_000+7
			files = append(files, b)
		}
		return files
	}
	for name, c := range map[string]struct {
		files []*backup
		want  int
	}{
		"right after a recovery":  {slices.Concat(run(1, 0), run(0, 3*time.Minute)), 0},
		"after two recoveries":    {slices.Concat(run(2, 0), run(2, time.Hour), run(1, 2*time.Hour), run(0, 3*time.Hour)), 0},
		"the copy wrote last":     {slices.Concat(run(1, 0), run(0, time.Hour), run(1, 6*time.Hour), run(0, 7*time.Hour)), 1},
		"the original wrote last": {slices.Concat(run(0, 0), run(1, time.Hour), run(0, 6*time.Hour)), 1},
	} {
		if got := choiceOf(c.files...).otherClusters(t.Context(), c.files[0]); len(got) != c.want {
			t.Errorf("%s: got the other clusters %q, want %d", name, got, c.want)
		}
	}
}

func TestADamagedBackupIsComparedWithNoOtherCluster(t *testing.T) {
	own := damagedBackup("a.db")
	if got := choiceOf(own, ofCluster("b.db", "n1")).otherClusters(t.Context(), own); got != nil {
		t.Errorf("got %q, want no other cluster", got)
	}
}
