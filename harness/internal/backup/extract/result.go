package extract

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Result is what an extraction has found and written.
type Result struct {
	From      Snapshot  `json:"backup"`
	To        *Snapshot `json:"against,omitempty"`
	Unit      string    `json:"unit"` // "key" or "object"
	Entries   []Entry   `json:"entries"`
	Unchanged int       `json:"unchanged"`
	Missing   int       `json:"missing"`           // how many the output creates
	Written   string    `json:"written,omitempty"` // the directory
	Commands  []string  `json:"commands,omitempty"`
	Warnings  []string  `json:"warnings,omitempty"`
}

// Snapshot identifies a file that was read.
type Snapshot struct {
	Name     string   `json:"name"`
	Revision int64    `json:"revision"`
	Members  []string `json:"members,omitempty"`
}

// Entry is a key or an object that differs. Its name and its values are in the form of shown.
type Entry struct {
	Name    string `json:"name"`
	Change  Change `json:"change"`
	LeftOut Reason `json:"left_out,omitempty"`
	Old     string `json:"old,omitempty"` // only with Options.ShowValues
	New     string `json:"new,omitempty"`
}

// Change says what has happened to a key since the backup.
type Change string

// The changes. Without a second snapshot, each key is only found.
const (
	Found   Change = "found"
	Deleted Change = "deleted"
	Changed Change = "changed"
	Added   Change = "added"
)

// Reason says why a missing key or object is not written.
type Reason string

// The reasons.
const (
	Leased     Reason = "lease"
	Owned      Reason = "owned"
	Automatic  Reason = "automatic"
	Finished   Reason = "finished"
	Deleting   Reason = "deleting"
	Unreadable Reason = "unreadable"
)

func (r Reason) explain() string {
	switch r {
	case Leased:
		return "with a lease; --include-leased creates them without one"
	case Owned:
		return "owned by a controller; --include-owned creates them without their owner"
	case Automatic:
		return "that Kubernetes creates by itself"
	case Finished:
		return "that had finished, and would run again"
	case Deleting:
		return "whose deletion had begun before the backup"
	}
	return "that cannot be read"
}

// addMissing records a key or an object that only the backup has, and reports whether it is to be written.
func (r *Result) addMissing(e Entry) bool {
	e.Change = Deleted
	if r.To == nil {
		e.Change = Found
	}
	r.Entries = append(r.Entries, e)
	if e.LeftOut == "" {
		r.Missing++
	}
	return e.LeftOut == ""
}

// shown returns text unchanged if it is one printable word. It quotes other text as Go does, so that it takes one line, cannot
// control a terminal, and keeps every byte.
func shown(text string) string {
	quoted := strconv.Quote(text)
	if text != "" && len(quoted) == len(text)+2 && !strings.Contains(text, " ") {
		return text
	}
	return quoted
}

// Text returns the result for people, without its warnings.
func (r Result) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "backup   %s\n", r.From)
	if r.To != nil {
		fmt.Fprintf(&b, "against  %s\n", r.To)
	}
	b.WriteString("\n")

	changes := map[Change]int{}
	leftOut := map[Reason]int{}
	for _, e := range r.Entries {
		changes[e.Change]++
		fmt.Fprintf(&b, "%-8s %s", e.Change, e.Name)
		if e.LeftOut != "" {
			leftOut[e.LeftOut]++
			fmt.Fprintf(&b, " (left out: %s)", e.LeftOut)
		}
		if e.Old != "" {
			fmt.Fprintf(&b, "\n         - %s", e.Old)
		}
		if e.New != "" {
			fmt.Fprintf(&b, "\n         + %s", e.New)
		}
		b.WriteString("\n")
	}
	if len(r.Entries) > 0 {
		b.WriteString("\n")
	}

	if r.To == nil {
		fmt.Fprintf(&b, "%s found.\n", words.Count(changes[Found], r.Unit))
	} else {
		fmt.Fprintf(&b, "%s deleted, %s changed, %s added, %s unchanged.\n",
			words.Count(changes[Deleted], r.Unit), words.Number(changes[Changed]), words.Number(changes[Added]), words.Number(r.Unchanged))
	}
	for _, reason := range slices.Sorted(maps.Keys(leftOut)) {
		fmt.Fprintf(&b, "Left out: %s %s.\n", words.Count(leftOut[reason], r.Unit), reason.explain())
	}
	b.WriteString(r.nextStep())
	return harness.Printable(b.String())
}

func (r Result) nextStep() string {
	missing := words.Count(r.Missing, r.Unit)
	switch {
	case r.Missing == 0:
		return "There is nothing to create, so nothing was written.\n"
	case r.Written == "":
		return "Nothing was written. Add --out DIRECTORY to get the files that create " + missing + ".\n"
	}
	return fmt.Sprintf("Wrote %s to %s. The files are not encrypted, so delete them afterwards.\nThis creates what is missing, and overwrites nothing:\n\n  %s\n",
		missing, shown(r.Written), strings.Join(r.Commands, "\n  "))
}

func (s Snapshot) String() string {
	text := fmt.Sprintf("%s, revision %d", s.Name, s.Revision)
	if len(s.Members) > 0 {
		text += ", members " + strings.Join(s.Members, " ")
	}
	return strings.ReplaceAll(text, "\n", `\n`)
}
