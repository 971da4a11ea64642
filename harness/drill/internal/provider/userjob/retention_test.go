package userjob

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestPruningByNameIsToldFromThinningOnEveryDay(t *testing.T) {
	for day := range 365 {
		today := time.Date(2027, time.January, 1+day, 0, 0, 0, 0, time.UTC)
		var names []string
		var ages, kept, removed []int
		for age := range runsInDirectory {
			then := today.AddDate(0, 0, -age)
			names = append(names, then.Format("02-01-2006"))
			ages = append(ages, age)
			if age < 7 || then.Day() == 1 {
				kept = append(kept, age)
			} else {
				removed = append(removed, age)
			}
		}
		nameOf := func(age int) string { return names[age] }
		if prunesByName(kept[1:], removed, nameOf) || prunesByName(ages[1:7], ages[7:], nameOf) {
			t.Errorf("%s, a job that keeps the last week: got pruning by name, want none", names[0])
		}

		slices.SortFunc(ages, func(a, b int) int { return strings.Compare(names[b], names[a]) })
		if keepsNew := slices.Contains(ages[:30], 0); keepsNew && !prunesByName(ages[:30], ages[30:], nameOf) {
			t.Errorf("%s, a job that keeps the last 30 names: got no pruning by name, want it", names[0])
		}
	}
}

func TestAFailureAmongOldBackupsKeepsAFullDisk(t *testing.T) {
	for failure, want := range map[*harness.JobFailure]bool{nil: false, {}: false, {DiskFull: true}: true} {
		a := attempt{results: []result{{host: "m1", code: 1}}, failure: failure}
		if got := a.failureAmongOldBackups("fails").DiskFull; got != want {
			t.Errorf("%+v: got %v, want %v", failure, got, want)
		}
	}
}
