package drift

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Sections lists the findings of a comparison.
func Sections(diff clusterimport.Report) string {
	return section("notes", diff.Notes) +
		section("your own edits, which drills use but the nodes do not have", diff.Edits) +
		section("updated", diff.Updated) +
		section("differences", diff.Differences) +
		section("not read", diff.Unread)
}

func section(title string, findings []clusterimport.Finding) string {
	if len(findings) == 0 {
		return ""
	}
	if slices.ContainsFunc(findings, func(f clusterimport.Finding) bool { return len(f.Lines) > 0 }) {
		title += " (- directory, + node)"
	}

	var text strings.Builder
	fmt.Fprintf(&text, "%s:\n", title)
	for _, f := range joinHostsOf(findings) {
		fmt.Fprintf(&text, "  %s\n", results.DiffFinding{Host: f.Host, Text: strings.ReplaceAll(f.Text, "\n", " ")})
		for _, line := range f.Lines {
			fmt.Fprintf(&text, "    %s\n", line)
		}
	}
	return text.String() + "\n"
}

// joinHostsOf combines the findings that differ only in their host.
func joinHostsOf(findings []clusterimport.Finding) (joined []clusterimport.Finding) {
	for _, f := range findings {
		at := slices.IndexFunc(joined, func(other clusterimport.Finding) bool {
			return other.Text == f.Text && slices.Equal(other.Lines, f.Lines)
		})
		if at < 0 {
			joined = append(joined, f)
		} else {
			joined[at].Host += ", " + f.Host
		}
	}
	return joined
}

// Summary returns the verdict, and each piece of advice once.
func Summary(dir string, diff clusterimport.Report) string {
	var summary string
	switch verdict := verdictOf(diff); {
	case verdict == results.DiffChanged:
		summary = fmt.Sprintf("CHANGED  %s between %s and its nodes", words.Count(len(diff.Differences), "difference"), dir)
	case verdict == results.DiffIncomplete:
		summary = "INCOMPLETE  " + dir + " may differ from its nodes, because not everything could be read"
	case len(diff.Updated) > 0:
		summary = "UPDATED  " + dir + " now matches its nodes"
	default:
		summary = "UNCHANGED  " + dir + " matches its nodes"
	}
	if len(diff.Edits) > 0 {
		summary += ", apart from " + words.Count(len(diff.Edits), "edit") + " of yours"
	}

	lines := []string{summary}
	for _, f := range slices.Concat(diff.Unread, diff.Differences, diff.Updated, diff.Notes) {
		if line := "hint: " + f.Advice; f.Advice != "" && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}
