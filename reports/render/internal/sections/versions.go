package sections

import (
	"fmt"
	"go/version"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Versions returns the verdicts by scenario and version of etcd. Markdown lists only the exceptions.
func Versions(all []reports.VersionTally, out Output) Result {
	m := newVersionMatrix(all)
	if out == Markdown {
		return Result{Sections: []Section{m.exceptions()}}
	}
	s := Section{Columns: []Column{{"scenario", HeadingCell}}, Note: m.total()}
	for _, v := range m.versions {
		s.Columns = append(s.Columns, Column{"etcd " + v, WordCell})
	}
	for _, name := range m.scenarios {
		cells := lists.Map(m.versions, func(v string) string { return versionCell(m.cells[[2]string{name, v}]) })
		s.AddRow(append([]string{name}, cells...)...)
	}
	return Result{Sections: []Section{s}}
}

// exceptions lists the scenarios that did not pass or did not run on a version.
func (m versionMatrix) exceptions() Section {
	s := Section{Columns: []Column{{"scenario", HeadingCell}, {"etcd", WordCell}, {"result", TextCell}}}
	for _, name := range m.scenarios {
		for _, v := range m.versions {
			switch c := m.cells[[2]string{name, v}]; {
			case c.Drills == 0:
				s.AddRow(name, v, "not run")
			case c.Held < c.Drills:
				s.AddRow(name, v, versionCell(c))
			}
		}
	}
	s.Paragraphs = []string{fmt.Sprintf("%s They cover %s on etcd %s, with at most %s for each scenario and version.",
		m.total(), words.Count(len(m.scenarios), "scenario"), words.And(m.versions), words.Count(m.maxDrills, "drill"))}
	if len(s.Rows) > 0 {
		s.Paragraphs[0] += " These are the exceptions:"
	}
	return s
}

// versionMatrix holds tallies by scenario and version.
type versionMatrix struct {
	scenarios, versions []string // sorted
	cells               map[[2]string]reports.VersionTally
	held, drills        int
	maxDrills           int // in one cell
}

func newVersionMatrix(all []reports.VersionTally) versionMatrix {
	m := versionMatrix{cells: map[[2]string]reports.VersionTally{}}
	for _, c := range all {
		m.scenarios = append(m.scenarios, c.Scenario)
		m.versions = append(m.versions, orUnknown(c.Etcd))
		m.cells[[2]string{c.Scenario, orUnknown(c.Etcd)}] = c
		m.held += c.Held
		m.drills += c.Drills
		m.maxDrills = max(m.maxDrills, c.Drills)
	}
	slices.Sort(m.scenarios)
	slices.Sort(m.versions)
	m.scenarios = slices.Compact(m.scenarios)
	m.versions = slices.Compact(m.versions)
	slices.SortStableFunc(m.versions, func(a, b string) int { return version.Compare("go"+a, "go"+b) }) // 3.5.4 before 3.5.36
	return m
}

func (m versionMatrix) total() string {
	return fmt.Sprintf("%d of %s passed.", m.held, words.Count(m.drills, "drill"))
}

// versionCell names the worst verdict.
func versionCell(c reports.VersionTally) string {
	switch {
	case c.Drills == 0:
		return "–"
	case c.Violated > 0:
		return fmt.Sprintf("FAILED in %d of %d: %s", c.Violated, c.Drills, strings.Join(c.Checks, ", "))
	case c.Held < c.Drills:
		return fmt.Sprintf("inconclusive in %d of %d: %s", c.Drills-c.Held, c.Drills, strings.Join(c.Checks, ", "))
	}
	return fmt.Sprintf("passed in %d of %d", c.Held, c.Drills)
}
