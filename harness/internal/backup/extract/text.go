package extract

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Text returns the result for people, without its warnings. It begins with what needs a decision.
func (r Result) Text() string {
	snapshots := fmt.Sprintf("backup   %s\n", r.From)
	if r.To != nil {
		snapshots += fmt.Sprintf("against  %s\n", r.To)
	}
	paragraphs := []string{
		r.volumesText(VolumeSeveral, VolumeDeleting), r.volumesText(VolumeReplaced), r.reviewText(), r.volumesText(VolumeGone, VolumeTaken),
		snapshots, r.entriesText(), r.totalsText() + r.volumesText(VolumeReturns) + r.nextStep(), r.decisionsText(), r.rolloutsText(),
	}
	return harness.Printable(strings.Join(slices.DeleteFunc(paragraphs, func(text string) bool { return text == "" }), "\n"))
}

func (r Result) volumesText(states ...VolumeState) string {
	var b strings.Builder
	for _, v := range r.Volumes {
		if !slices.Contains(states, v.State) {
			continue
		}
		switch v.State {
		case VolumeReturns:
			fmt.Fprintf(&b, "%s gets its volume %s back.\n", v.Claim, v.Name)
		case VolumeReplaced:
			fmt.Fprintf(&b, "%s already has another volume, %s. Its old data is on %s.\n", v.Claim, v.Other, v.Name)
		case VolumeSeveral:
			had := "no volume"
			if v.Name != "" {
				had = "the volume " + v.Name
			}
			if v.Lost != "" {
				had += fmt.Sprintf(" (now %s)", v.Lost)
			}
			fmt.Fprintf(&b, "%s had %s in the backup, and %s since. Choose one with the commands at the end.\n", v.Claim, had, v.Other)
		case VolumeDeleting:
			fmt.Fprintf(&b, "%s is losing its volume %s, whose reclaim policy is Delete. No command brings back storage that is already deleted. "+
				"Choose with the commands at the end.\n", v.Claim, v.Name)
		case VolumeGone:
			fmt.Fprintf(&b, "%s does not get its data back: its volume %s is gone.\n", v.Claim, v.Name)
		case VolumeTaken:
			fmt.Fprintf(&b, "%s does not get its data back: its volume %s now belongs to the claim %s.\n", v.Claim, v.Name, v.Other)
		}
	}
	if b.Len() > 0 && states[0] == VolumeReplaced {
		b.WriteString("Each such claim gets its old volume only by its command at the end. The other volume is kept.\n")
	}
	return b.String()
}

func (r Result) reviewText() string {
	if len(r.Review) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("Review these objects. They lose their status, so work that they had finished can run again:\n")
	for _, file := range r.Review {
		fmt.Fprintf(&b, "  %s %s\n", words.Number(file.Objects), file.Kind)
	}
	b.WriteString("Their workloads stay down until you have reviewed and created them.\n")
	return b.String()
}

func (r Result) entriesText() string {
	var b strings.Builder
	for _, e := range r.Entries {
		fmt.Fprintf(&b, "%-8s %s", e.Change, e.Name)
		switch {
		case e.LeftOut == Separate:
			fmt.Fprintf(&b, " (left out: %s, at revision %d)", e.LeftOut, e.DeletedAt)
		case e.LeftOut != "":
			fmt.Fprintf(&b, " (left out: %s)", e.LeftOut)
		case e.Origin == FromBackup:
			b.WriteString(" (as in the backup)")
		case e.Origin != "":
			fmt.Fprintf(&b, " (%s after the backup)", e.Origin)
		}
		if e.Old != "" {
			fmt.Fprintf(&b, "\n         - %s", e.Old)
		}
		if e.New != "" {
			fmt.Fprintf(&b, "\n         + %s", e.New)
		}
		b.WriteString("\n")
	}
	return b.String()
}

func (r Result) totalsText() string {
	changes := map[Change]int{}
	leftOut := map[Reason]int{}
	deletions := map[int64]int{}
	for _, e := range r.Entries {
		changes[e.Change]++
		if e.LeftOut != "" {
			leftOut[e.LeftOut]++
		} else if e.DeletedAt > 0 {
			deletions[e.DeletedAt]++
		}
	}

	var b strings.Builder
	if r.To == nil {
		fmt.Fprintf(&b, "%s found.\n", words.Count(changes[Found], r.Unit))
	} else {
		fmt.Fprintf(&b, "%s deleted, %s changed, %s added, %s unchanged.\n",
			words.Count(changes[Deleted], r.Unit), words.Number(changes[Changed]), words.Number(changes[Added]), words.Number(r.Unchanged))
	}
	b.WriteString(r.deletionsText(deletions))
	for _, reason := range slices.Sorted(maps.Keys(leftOut)) {
		fmt.Fprintf(&b, "Left out: %s %s.\n", words.Count(leftOut[reason], r.Unit), reason.explain())
	}
	return b.String()
}

// deletionsText helps to choose --deleted-at. counts has the number of written entries for each revision.
func (r Result) deletionsText(counts map[int64]int) string {
	revisions := slices.Sorted(maps.Keys(counts))
	if len(revisions) == 0 {
		return ""
	}
	if len(revisions) == 1 {
		return fmt.Sprintf("The deletion was at revision %d.\n", revisions[0])
	}
	text := fmt.Sprintf("The deletions were at revisions %d to %d", revisions[0], revisions[len(revisions)-1])
	if largest := slices.MaxFunc(revisions, func(a, b int64) int { return cmp.Compare(counts[a], counts[b]) }); counts[largest] > 1 {
		text += fmt.Sprintf(", with %s at %d", words.Count(counts[largest], r.Unit), largest)
	}
	return text + ". --deleted-at REVISION leaves out the earlier ones.\n"
}

func (r Result) nextStep() string {
	missing := words.Count(r.Missing, r.Unit)
	repairs := ""
	effect := "This creates what is missing, and overwrites nothing"
	if r.Repairs > 0 {
		repairs = ", and the commands that repair " + words.Count(r.Repairs, r.Unit)
	}
	if r.Unit == "object" {
		effect = "Run these commands in their order"
	}
	switch {
	case !r.hasWork():
		return "There is nothing to create, so nothing was written.\n"
	case r.Written == "":
		return "Nothing was written. Add --out DIRECTORY to get the files that create " + missing + repairs + ".\n"
	}
	text := fmt.Sprintf("Wrote %s to %s. The files are not encrypted, so delete them afterwards.\n", missing, shown(r.Written))
	if len(r.Commands) > 0 {
		text += fmt.Sprintf("%s:\n\n  %s\n", effect, strings.Join(r.Commands, "\n  "))
	}
	return text
}

// decisionsText has the commands that the operator may leave out.
func (r Result) decisionsText() string {
	var paragraphs, commands []string
	for _, file := range r.Review {
		commands = append(commands, file.Command)
	}
	if r.Written != "" && len(commands) > 0 {
		paragraphs = append(paragraphs, fmt.Sprintf("Then review each of these files, remove the objects that must not run again, and create the others:\n\n  %s\n",
			strings.Join(commands, "\n  ")))
	}
	for _, c := range r.Choices {
		paragraphs = append(paragraphs, fmt.Sprintf("%s:\n\n  %s\n", c.Purpose, c.Command))
	}
	return strings.Join(paragraphs, "\n")
}

func (r Result) rolloutsText() string {
	if len(r.Rollouts) == 0 {
		return ""
	}
	return fmt.Sprintf("Last, create the workloads with an unfinished rollout. They replace each Pod of the earlier version that is not ready by then:\n\n  %s\n",
		strings.Join(r.Rollouts, "\n  "))
}

func (s Snapshot) String() string {
	text := fmt.Sprintf("%s, revision %d", s.Name, s.Revision)
	if len(s.Members) > 0 {
		text += ", members " + strings.Join(s.Members, " ")
	}
	return strings.ReplaceAll(text, "\n", `\n`)
}
