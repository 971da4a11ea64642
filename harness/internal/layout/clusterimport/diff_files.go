package clusterimport

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

// compareFiles compares the files that the import would copy now, and those that the directory has.
func (h hostComparison) compareFiles() {
	onNode := h.node.filesByPath()
	names := slices.Concat(sortedKeys(onNode), sortedKeys(h.copied.Files))
	names = slices.DeleteFunc(names, func(name string) bool { return h.all.isStarterFile(h.node, name) })

	for _, name := range slices.Compact(items(names...)) {
		ours, isCopied := h.copied.Files[name]
		theirs, isOnNode := onNode[name]
		var d decision
		switch {
		case !isCopied:
			d = h.compareNewFile(theirs)
		case !isOnNode:
			d = h.compareMissingFile(ours)
		default:
			d = h.compareContent(ours, theirs)
		}
		if d == leaveOpen {
			h.next.Files[name] = h.base.Files[name]
		}
	}
	h.reportRefusedDropIns()
}

func (n *node) filesByPath() map[string]layout.File {
	files := map[string]layout.File{}
	for _, f := range n.survey.Files() {
		files[f.Path] = f
	}
	return files
}

// compareNewFile handles a file that only the node has.
func (h hostComparison) compareNewFile(theirs layout.File) decision {
	for _, omitted := range h.all.dir.Omitted {
		covers := func(name string) bool { return strings.HasPrefix(name+"/", omitted.Name+"/") }
		if covers(theirs.From) || covers("all"+theirs.Path) {
			h.all.unread(h.finding("%s was not compared, because drills omit %s: %s", theirs.Path, omitted.Name, omitted.Reason))
			return leaveOpen
		}
	}

	f := h.finding("%s is only on the node%s", theirs.Path, h.movedData(theirs))
	o := byNode
	if before := h.base.Files[theirs.Path]; before.Sum != "" {
		o = originOf(false, before.hasSum(splitLines(theirs.Content)))
	} else if !h.base.exists() && !h.isEssential(theirs) {
		o = neverStated
		f = h.finding("%s was not recorded", theirs.Path)
	}
	d := h.all.decide(o, f)
	if d == takeNode {
		h.all.copyFile(h.node, theirs, h.node.inspected(theirs.Path).suspect)
	}
	return d
}

// isEssential reports whether every release would have copied a file.
func (h hostComparison) isEssential(f layout.File) bool {
	return slices.Contains(h.node.member.Sources, f.From) || h.isDropIn(f.Path)
}

// isDropIn reports whether a path extends a unit that the directory has.
func (h hostComparison) isDropIn(name string) bool {
	return slices.ContainsFunc(sortedKeys(h.copied.Files), func(unit string) bool {
		return unitFile.MatchString(unit) && path.Base(path.Dir(name)) == path.Base(unit)+".d"
	})
}

// reportRefusedDropIns reports the drop-ins that must stay on the node, because no other file reveals that one was added.
func (h hostComparison) reportRefusedDropIns() {
	for _, name := range sortedKeys(h.node.files) {
		_, isCopied := h.copied.Files[name]
		if why := h.node.files[name].refusal; why != "" && !isCopied && h.isDropIn(name) {
			h.all.unread(h.finding("%s was not compared, because %s", name, why))
		}
	}
}

// compareMissingFile handles a file of the directory that the node has not provided.
func (h hostComparison) compareMissingFile(ours layout.File) decision {
	c := h.all
	before, isRecorded := h.base.Files[ours.Path]
	found := h.node.inspected(ours.Path)
	switch {
	case found.refusal != "" && isRecorded && !c.keepsDirectory(byUnknown):
		f := h.finding("%s was not compared, because %s", ours.Path, found.refusal)
		f.Advice = "compare a file that cannot be copied by hand, and confirm it with `--update --prefer directory`"
		c.unread(f)
		return leaveOpen
	case found.refusal != "", !isRecorded && (found.program || found.content != nil):
		c.note(h.finding("%s was not compared, because %s", ours.Path, cmp.Or(found.refusal, "it is a program")))
		return keepDirectory
	case ours.IsShared() && !h.isMember() && !isRecorded:
		return keepDirectory
	}

	o := byUnknown
	if before.Sum != "" {
		o = originOf(before.hasSum(splitLines(ours.Content)), false)
	} else if !isRecorded && h.base.exists() {
		o = byUser
	}
	f := h.finding("%s is only in the directory%s", ours.Path, h.movedData(ours))
	if ours.IsShared() && !c.keepsDirectory(o) {
		c.differ(f, "move "+ours.From+" into the directories of the nodes that have it")
		return leaveOpen
	}
	d := c.decide(o, f)
	if d == takeNode {
		c.update.removed = append(c.update.removed, ours.From)
	}
	return d
}

// compareContent handles a file that both sides have.
func (h hostComparison) compareContent(ours, theirs layout.File) decision {
	found := h.node.inspected(theirs.Path)
	pair := alignLines(ours.Content, theirs.Content)
	before := h.base.Files[theirs.Path]
	now := fingerprintOf(theirs, slices.Concat(found.suspect, pair.redacted))
	h.next.Files[theirs.Path] = now
	if !ours.IsShared() { // otherwise the node gets a file of its own, which overrides the shared one
		theirs.From = ours.From
	}

	d := keepDirectory
	if !pair.isSame(theirs.Path, found.blanked) {
		f := h.finding("%s differs%s", theirs.Path, h.movedData(theirs))
		f.Lines = pair.changes(theirs.Path, found.suspect, before.Skipped)
		o := pair.origin(before)
		d = h.all.decide(o, f)
		if d == keepDirectory {
			now.Accepted = before.Accepted || o != byUser
			h.next.Files[theirs.Path] = now
		}
	}
	if d == takeNode {
		theirs.Content = []byte(strings.Join(pair.merged, "\n"))
		h.all.copyFile(h.node, theirs, pair.newLinesAmong(found.suspect))
	}

	if before.Executable && !now.Executable && !h.all.keepsDirectory(byUnknown) {
		h.all.differ(h.finding("%s is no longer executable", theirs.Path),
			"drills make every script executable: restore the mode on the node, or accept it with `--update --prefer directory`")
		now.Executable = true
		h.next.Files[theirs.Path] = now
	}
	return d
}

// movedData returns a remark for the file that sets another data directory, or "".
func (h hostComparison) movedData(f layout.File) string {
	ours, theirs := h.copied.Member, h.node.member
	isSource := slices.Contains(slices.Concat(ours.Sources, theirs.Sources), f.From)
	if !isSource || ours.DataDir == "" || theirs.DataDir == "" || ours.DataDir == theirs.DataDir {
		return ""
	}
	return fmt.Sprintf(": the node's data directory is %s instead of %s", theirs.DataDir, ours.DataDir)
}

// copyFile adds a file to the update, and lists its lines that still look secret.
func (c *comparison) copyFile(n *node, f layout.File, suspect []int) {
	c.update.written = append(c.update.written, f)
	for _, line := range suspect {
		c.note(Finding{
			Host: n.hostname, Text: fmt.Sprintf("%s:%d may still contain a secret", f.Path, line),
			Advice: "replace each secret with " + password.Redacted + " before you commit the files",
		})
	}
}
