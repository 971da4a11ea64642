package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// promises says how each scenario's promises differ from the usual ones. A full list for each would hide the differences.
func (c catalogue) promises(v vocabulary) Section {
	s := Section{Title: "Promises", Columns: []Column{{"scenario", HeadingCell}, {"promises", TextCell}}}
	usual := c.usual(v)
	if len(usual) > 0 {
		s.Paragraphs = []string{"Most scenarios make these usual promises: " + strings.Join(usual, ", ") + "."}
	}
	for _, sc := range c.all {
		s.AddRow(code(sc.Name), against(usual, lists.Map(sc.Promises, v.say)))
	}
	return s
}

// checks lists the claim of each check.
func (v vocabulary) checks() Section {
	s := Section{Title: "Checks", Paragraphs: []string{"Each check tests this claim, unless a table above gives another one in brackets:"}}
	for _, name := range v.names {
		s.List = append(s.List, code(name)+": "+Escape(v.usual[name]))
	}
	return s
}

// vocabulary is the checks of a catalogue: their names in order, and the
// sentence that each affirms most often. Parameters make some affirm others.
type vocabulary struct {
	names []string
	usual map[string]string
}

func (c catalogue) vocabulary() vocabulary {
	v := vocabulary{usual: map[string]string{}}
	uses := map[string]map[string]int{}
	var promises, hazards []harness.Check
	for _, sc := range c.all {
		promises, hazards = append(promises, sc.Promises...), append(hazards, sc.Hazards...)
	}
	for _, check := range slices.Concat(promises, hazards) {
		name, claim := check.Name(), check.Claim()
		if uses[name] == nil {
			uses[name] = map[string]int{}
			v.names = append(v.names, name)
		}
		uses[name][claim]++
		// Of two that are as frequent, the first to become so stays.
		if uses[name][claim] > uses[name][v.usual[name]] {
			v.usual[name] = claim
		}
	}
	return v
}

// say is a check by name, with its sentence where it is not the usual one.
func (v vocabulary) say(check harness.Check) string {
	if claim := check.Claim(); claim != v.usual[check.Name()] {
		return code(check.Name()) + " (" + Escape(claim) + ")"
	}
	return code(check.Name())
}

// usual are the promises that more than half of the scenarios make.
func (c catalogue) usual(v vocabulary) []string {
	makes := map[string]int{}
	for _, sc := range c.all {
		for _, p := range lists.Map(sc.Promises, v.say) {
			makes[p]++
		}
	}
	return lists.Filter(lists.Map(v.names, code), func(p string) bool { return 2*makes[p] > len(c.all) })
}

// against says how a list differs from the usual one, or shows it in full if that is shorter.
func against(usual, own []string) string {
	more := without(own, usual)
	less := slices.DeleteFunc(without(usual, own), func(p string) bool {
		return slices.ContainsFunc(own, func(o string) bool { return strings.HasPrefix(o, p+" (") })
	})
	if len(own) == 0 {
		return "nothing"
	}
	if len(usual) == 0 || len(more)+len(less) >= len(own) {
		return "only " + strings.Join(own, ", ")
	}
	text := "the usual"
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
