package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// isVaried reports whether a drill is one of several that differ in their victims.
func isVaried(r reports.Report) bool {
	return r.Victims != nil && r.Victims.Varied && r.Victims.Choices > 1
}

// victimsTag continues the name of a drill whose victims were varied, as in " (m1 is lost)".
func victimsTag(r reports.Report) string {
	if !isVaried(r) {
		return ""
	}
	return " (" + r.WithHostNames(r.Victims.String()) + ")"
}

// leaderCell returns the leader before the fault, if the victims were varied.
func leaderCell(r reports.Report) string {
	if !isVaried(r) {
		return ""
	}
	return r.WithHostNames(r.Victims.Leader)
}

// notVaried says in one line which variations of a runbook's disaster were not tested, and which flags try them.
func notVaried(r reports.Report) string {
	v := r.Victims
	if v == nil || r.GameDay != nil || r.Complication != nil || r.Interruption != nil || endedWithoutApplication(r) {
		return ""
	}
	var fixed, flags []string
	if v.Choices > 1 && !v.Varied && !losesEveryHost(r) {
		fixed = []string{v.String()}
		flags = []string{"--victim each"}
		if v.Leader != "" {
			fixed = append(fixed, v.Leader+" is the leader")
		}
	}
	if r.Occurrence == "" && r.Cluster != "" && hasSameHostsAfterwards(r) {
		fixed = append(fixed, "the disaster occurs once")
		if acceptsTwice(r) {
			flags = append(flags, "--twice")
		}
	}
	text := r.WithHostNames(strings.Join(fixed, ", "))
	if len(flags) == 0 {
		return text
	}
	return text + "; try " + words.And(flags)
}

func isOfPlan(r reports.Report) bool { return r.Batch != nil && r.Batch.Plan != "" }

// acceptsTwice reports whether the drill's command is known to work with --twice. For a plan, that depends on its other drills.
func acceptsTwice(r reports.Report) bool {
	hasShrunk := len(r.MembersAfter) > 0 && len(r.MembersAfter) < len(r.MembersBefore)
	return !isOfPlan(r) && !hasShrunk && finding(r, "dead-stay-out") == nil
}

// losesEveryHost reports whether the user chose victims that leave no survivor.
func losesEveryHost(r reports.Report) bool {
	return r.Victims.Survivor == "" && len(r.Victims.Hosts) >= r.Victims.Choices
}

// hasSameHostsAfterwards reports whether lost hosts come back under their names, which --twice requires.
func hasSameHostsAfterwards(r reports.Report) bool {
	return r.Inputs == nil || (r.Inputs.Replacement != harness.ReplacementNew && r.Inputs.Replacement != harness.ReplacementNone)
}

// victimsSentences returns a sentence for each disaster whose victims were varied.
func victimsSentences(drills []Outcome) (s Section) {
	names := identity.Titles(lists.Map(drills, func(o Outcome) identity.Drill {
		d := o.identity()
		d.Victims = ""
		d.SecondTime = false
		return d
	}))
	byName := map[string][]Outcome{}
	for i, o := range drills {
		byName[names[i]] = append(byName[names[i]], o)
	}

	for _, name := range lists.Distinct(names, func(name string) string { return name }) {
		varied := lists.Filter(byName[name], func(o Outcome) bool { return isVaried(o.Report) })
		unknown := lists.Count(byName[name], func(o Outcome) bool { return o.Report.Victims == nil })
		if len(varied) > 0 {
			s.addFact(name, victimsSentence(varied, unknown))
		}
	}
	if len(s.Facts) == 1 && len(byName) == 1 {
		return Section{Paragraphs: []string{s.Facts[0].Value}}
	}
	return s
}

// victimsSentence sums up the drills of one disaster, as in "Passes unless m1 is lost." unknown counts its drills whose
// reports are missing, so that their victims are not known.
func victimsSentence(drills []Outcome, unknown int) string {
	held, violated := subjectsByVerdict(drills)
	v := drills[0].Report.Victims
	clause := func(subjects []string) string { return strings.Join(subjects, " or ") + " " + v.Predicate }
	var sentences []string
	switch {
	case len(violated) == v.Choices:
		sentences = []string{"Fails no matter which host " + v.Predicate + "."}
	case len(held)+len(violated) < v.Choices || unknown > 0:
		if len(violated) > 0 {
			sentences = append(sentences, "Fails if "+clause(violated)+".")
		}
		if len(held) > 0 && unknown == 0 {
			sentences = append(sentences, "Passes if "+clause(held)+".")
		}
		sentences = append(sentences, "Some choices of victim hosts have no result.")
	case len(violated) == 0:
		sentences = []string{"Passes no matter which host " + v.Predicate + "."}
	case len(violated) <= len(held):
		sentences = []string{"Passes unless " + clause(violated) + "."}
	default:
		sentences = []string{"Passes only if " + clause(held) + "."}
	}
	return strings.Join(sentences, " ")
}

// subjectOf returns the user's name of the host that tells a drill's victims from the other choices.
func subjectOf(o Outcome) string { return o.Report.WithHostNames(o.Report.Victims.Subject) }

// subjectsByVerdict returns the descriptions of the victim choices whose drills all passed, and of those with a violated drill.
func subjectsByVerdict(drills []Outcome) (held, violated []string) {
	subjects := lists.Map(drills, subjectOf)
	for _, subject := range slices.Compact(slices.Sorted(slices.Values(subjects))) {
		own := slices.DeleteFunc(slices.Clone(drills), func(o Outcome) bool { return subjectOf(o) != subject })
		count := func(v harness.Verdict) int {
			return lists.Count(own, func(o Outcome) bool { return o.verdict() == v.Word() })
		}
		switch {
		case count(harness.Violated) > 0:
			violated = append(violated, subject)
		case count(harness.Held) == len(own):
			held = append(held, subject)
		}
	}
	return held, violated
}
