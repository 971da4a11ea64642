package render

import (
	"cmp"
	"fmt"
	"go/version"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports"
)

// Versions shows which scenarios held on which version of etcd.
func (s Style) Versions(all []reports.VersionTally) string {
	var b strings.Builder
	t, sum := versionMatrix(legible(all))
	s.table(&b, 0, t)
	return b.String() + "\n" + sum + "\n"
}

// VersionsMarkdown is the same as a section of Markdown.
func VersionsMarkdown(all []reports.VersionTally) string {
	t, sum := versionMatrix(legible(all))
	return "<!-- Written by `firedrill report versions`. -->\n\n" + markdown(plainRows(t), len(t.Columns)) + "\n" + sum + "\n"
}

func versionMatrix(all []reports.VersionTally) (t table, sum string) {
	var scenarios, versions []string
	cells := map[[2]string]string{}
	held, drills := 0, 0
	for _, c := range all {
		scenarios, versions = append(scenarios, c.Scenario), append(versions, c.Etcd)
		cells[[2]string{c.Scenario, c.Etcd}] = versionCell(c)
		held, drills = held+c.Held, drills+c.Drills
	}
	slices.Sort(scenarios)
	slices.Sort(versions)
	versions = slices.Compact(versions)
	slices.SortStableFunc(versions, func(a, b string) int { return version.Compare("go"+a, "go"+b) }) // 3.5.4 before 3.5.36
	t = table{Label: "Versions", Columns: []column{{"scenario", headingCell}}}
	for _, v := range versions {
		t.Columns = append(t.Columns, column{"etcd " + orUnknown(v), wordCell})
	}
	for _, name := range slices.Compact(scenarios) {
		row := []string{name}
		for _, v := range versions {
			row = append(row, cmp.Or(cells[[2]string{name, v}], "–"))
		}
		t.add(row...)
	}
	return t, fmt.Sprintf("%d of %s held.", held, plural(int64(drills), "drill"))
}

// versionCell names the worst verdict.
func versionCell(c reports.VersionTally) string {
	switch {
	case c.Violated > 0:
		return fmt.Sprintf("VIOLATED in %d of %d: %s", c.Violated, c.Drills, strings.Join(c.Checks, ", "))
	case c.Held < c.Drills:
		return fmt.Sprintf("inconclusive in %d of %d: %s", c.Drills-c.Held, c.Drills, strings.Join(c.Checks, ", "))
	}
	return fmt.Sprintf("held in %d of %d", c.Held, c.Drills)
}
