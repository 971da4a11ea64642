package sections

import (
	"cmp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// widestValue keeps the table of changes within a terminal. Documents have the whole value.
const widestValue = 32

// changesOf returns the settings, users and roles that the recovery changed. A screen leaves out the initial-* flags,
// because nearly every recovery changes them, and etcd reads them only at a member's first start.
func changesOf(r reports.Report, out Output) Section {
	t := Section{Title: "Changes made by the recovery", Columns: []Column{
		{"setting", HeadingCell}, {"member", WordCell}, {"before", CommandCell}, {"after", CommandCell}, {"", TextCell},
	}}
	if r.Changes != nil && len(r.Changes) == 0 && out != Screen {
		t.Paragraphs = []string{"No settings, users or roles changed."}
	}
	for _, c := range r.Changes {
		if out == Screen && strings.HasPrefix(c.Setting, "initial-") {
			continue
		}
		before := cmp.Or(c.Before, "–")
		after := cmp.Or(c.After, "–")
		note := c.Harm
		if out <= Text {
			before, after = clipped(before, after)
		}
		if c.Expected {
			note = "expected"
		}
		t.Rows = append(t.Rows, Row{Cells: []string{c.Setting, cmp.Or(strings.Join(c.Members, ", "), "all"), before, after, note}, Failed: c.Harm != "" && !c.Expected})
	}
	return t.compact()
}

// clipped shortens two values. It drops the common leading items of long lists, so that the difference stays visible.
func clipped(before, after string) (string, string) {
	omitted := ""
	for max(len(before), len(after)) > widestValue {
		first, rest, more := strings.Cut(before, ",")
		others, same := strings.CutPrefix(after, first+",")
		if !more || !same {
			break
		}
		before = rest
		after = others
		omitted = "…,"
	}
	return words.Clip(omitted+before, widestValue), words.Clip(omitted+after, widestValue)
}
