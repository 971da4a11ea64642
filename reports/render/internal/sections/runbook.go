package sections

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// notesOf returns the notes on a runbook. They come first, because they often explain the verdict.
func notesOf(r harness.RunbookRecord) (s Section) {
	for _, n := range r.Notes {
		where := n.Place
		if len(n.Hosts) > 0 {
			where += " on " + words.And(n.Hosts)
		}
		if where != "" {
			where += ": "
		}
		s.Warnings = append(s.Warnings, Fact{"note", strings.TrimLeft(where, " ") + n.Text})
	}
	return s
}

// drillNotes returns the notes that belong to no line and no host. They say what the drill did not do or test.
func drillNotes(r harness.RunbookRecord) (texts []string) {
	for _, n := range r.Notes {
		if n.Place == "" && len(n.Hosts) == 0 {
			texts = append(texts, strings.TrimSuffix(n.Text, "."))
		}
	}
	return texts
}

// markdownDeviations returns the parts of a Markdown runbook that did not run as written.
func markdownDeviations(r harness.RunbookRecord) []Section {
	return []Section{
		pageParts("Failed, but the runbook continued", r.Tolerated), pageParts("Repeated", r.Repeated),
		pageParts("Not run", r.Omitted), pageParts("Run in place of manual steps", r.StandIns),
	}
}

func pageParts(title string, parts []harness.PagePart) Section {
	s := Section{Title: title}
	for _, p := range parts {
		where := p.Place
		if p.Host != "" {
			where += " on " + p.Host
		}
		if p.Reason != "" {
			where += ", " + p.Reason
		}
		s.List = append(s.List, where+": "+p.Text)
	}
	return s
}
