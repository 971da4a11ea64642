package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// promises says how each scenario's required checks differ from the usual ones. A full list for each would hide the differences.
func (c catalogue) promises() Section {
	s := Section{Title: "Required checks", Columns: []Column{{"scenario", HeadingCell}, {"required checks", TextCell}}}
	s.Paragraphs = []string{"`firedrill explain CHECK` describes a required check or a hazard. " +
		"`firedrill explain SCENARIO` adds the details, such as the members and the cluster ID that the scenario expects."}
	usual := c.usual()
	if len(usual) > 0 {
		s.Paragraphs = append(s.Paragraphs, "Most scenarios require these standard checks: "+strings.Join(usual, ", ")+".")
	}
	for _, sc := range c.all {
		s.AddRow(code(sc.Name), against(usual, lists.Distinct(sc.Promises, checkName)))
	}
	return s
}

func checkName(check harness.Check) string { return code(check.Name()) }

// usual returns the checks that more than half of the scenarios require.
func (c catalogue) usual() []string {
	var names []string
	makes := map[string]int{}
	for _, sc := range c.all {
		for _, name := range lists.Distinct(sc.Promises, checkName) {
			if makes[name] == 0 {
				names = append(names, name)
			}
			makes[name]++
		}
	}
	return lists.Filter(names, func(name string) bool { return 2*makes[name] > len(c.all) })
}

// against says how a list differs from the usual one, or shows it in full if that is shorter.
func against(usual, own []string) string {
	more := without(own, usual)
	less := without(usual, own)
	if len(own) == 0 {
		return "none"
	}
	if len(usual) == 0 || len(more)+len(less) >= len(own) {
		return "only " + strings.Join(own, ", ")
	}
	text := "the standard checks"
	if len(more) > 0 {
		text += ", and " + strings.Join(more, ", ")
	}
	if len(less) > 0 {
		text += "; but not " + strings.Join(less, ", ")
	}
	return text
}

func without(list, some []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(item string) bool { return slices.Contains(some, item) })
}
