package starter

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Outcome says what an update has done.
type Outcome struct {
	Changes  []string // a line for each file, such as "updated runbooks/facts.bash"
	Kept     []string // the scripts that have edits, and need no update
	Warnings []string // of edits that are now only in a backup, and of the cluster's risks
	Problems []string // what is left for the user to do
}

// update decides on all changes before it makes the first.
type update struct {
	*Set
	outcome  Outcome
	writes   []write
	obsolete []string
}

type write struct {
	file    userFile
	content string
	warning string // applies once the file is written
}

// Update brings the starter runbooks among some files, and in some directories, up to date. An edit either stays in its file, or
// gets a backup and a warning. After an error, the outcome has the changes that were made. Without any starter runbook, the error
// matches ErrNoFit.
func (set *Set) Update(paths []string) (Outcome, error) {
	u := &update{Set: set}
	if err := u.plan(paths); err != nil {
		return Outcome{}, fmt.Errorf("no runbook was updated: %w", err)
	}
	err := u.apply()
	return u.outcome, hint.Add(err, "the update is incomplete; fix the error, and run it again before you use the runbooks")
}

func (u *update) plan(paths []string) error {
	dirs, err := findDirectories(paths)
	if err != nil {
		return err
	}
	if len(dirs) == 0 {
		err := unfitError{fmt.Errorf("there is no starter runbook in %s", words.And(paths))}
		return hint.Add(err, "`firedrill init` and `firedrill runbook new` write them")
	}
	if u.shared == nil {
		return u.refusals[dirs[0].scripts()[0].stamp.name]
	}
	var installerDir *directory
	for _, d := range dirs {
		if u.sites[installFile] != nil && len(d.short) > 0 { // earlier releases wrote no installer
			installerDir = d
			if err := d.addByName(installFile); err != nil {
				return err
			}
		}
		if err := u.planDirectory(d); err != nil {
			return err
		}
	}
	return u.planBackupJob(installerDir)
}

func (u *update) planDirectory(d *directory) error {
	usesLibrary := d.usesLibrary(u.sources.library())
	if usesLibrary { // before the scripts that need them
		if err := errors.Join(u.planFacts(d), u.planLibrary(d), u.findObsolete(d)); err != nil {
			return err
		}
	}

	for _, f := range d.scripts() {
		if err := u.planScript(f, usesLibrary); err != nil {
			return err
		}
	}
	return nil
}

func refuseNewer(f userFile) error {
	if f.stamp.version <= templateVersion {
		return nil
	}
	err := fmt.Errorf("%s has version %d of the starter runbooks, but this firedrill has version %d", f.path, f.stamp.version, templateVersion)
	return hint.Add(err, "upgrade firedrill")
}

func (u *update) planFacts(d *directory) error {
	f, err := d.read(factsFile)
	if err != nil {
		return err
	}
	if !f.exists {
		for _, script := range d.older {
			f.mode &= script.mode | 0o600 // the facts may have a secret, so they stay as private as they were
		}
	}
	block := u.shared.block()
	u.replaceBlock(f, block, factsHeader+block+settingsOfOlder(d.older...))
	return nil
}

// replaceBlock puts generated facts into a file. fresh is the whole text for a file that has no place for them.
func (u *update) replaceBlock(f userFile, block, fresh string) {
	switch old, _ := blockIn(f.text); {
	case !f.exists:
		u.write(f, fresh)
	case old == "":
		u.propose(f, fresh, damagedMarkers)
	default:
		u.writeFacts(f, strings.Replace(f.text, old, block, 1))
	}
}

func (u *update) planLibrary(d *directory) error {
	library := u.sources.library()
	for _, name := range slices.Sorted(maps.Keys(library)) {
		f, err := d.read(name)
		if err != nil {
			return err
		}
		if err := refuseNewer(f); err != nil {
			return err
		}
		if f.exists && !isUnedited(f.text) {
			u.writeWithBackup(f, library[name], "had edits, which no longer apply", "put your own settings and hooks into "+factsFile)
		} else {
			u.write(f, library[name])
		}
	}
	return nil
}

// findObsolete finds the files that only an earlier version of the library had.
func (u *update) findObsolete(d *directory) error {
	if isAbsent(filepath.Join(d.path, libraryDir)) {
		return nil
	}
	return fs.WalkDir(os.DirFS(d.path), libraryDir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || u.sources[name] != "" {
			return err
		}
		f, err := d.read(name)
		switch {
		case f.stamp.name != name:
		case isUnedited(f.text):
			u.obsolete = append(u.obsolete, f.path)
		default:
			u.warn(f.path + " has edits, but is no longer a part of the library; delete it when you no longer need them")
		}
		return err
	})
}

func (u *update) planScript(f userFile, usesLibrary bool) error {
	if err := refuseNewer(f); err != nil {
		return err
	}
	name := f.stamp.name
	s, fits := u.sites[name]
	if fits {
		u.warn(s.Warnings...)
	} else {
		u.outcome.Problems = append(u.outcome.Problems, fmt.Sprintf("do not use %s: %v", f.path, u.refusals[name]))
	}

	switch {
	case f.loadsLibrary(): // even one that does not fit must match the library
		u.write(f, u.chooseCode(f, f.text, u.sources.stamped(name)))
	case !fits:
	case !f.exists:
		f.mode = 0o755
		u.write(f, u.sources.stamped(name))
	case !f.stamp.predatesLibrary():
		return u.planSelfContained(f, s)
	case usesLibrary:
		u.replaceOlder(f, s, u.sources.stamped(name))
	default:
		script, err := u.sources.selfContained(name, s.block()+settingsOfOlder(f))
		u.replaceOlder(f, s, script)
		return err
	}
	return nil
}

func (u *update) planSelfContained(f userFile, s *site) error {
	old, _ := blockIn(f.text)
	if old == "" || settingsIn(f.text) == "" {
		fresh, err := u.sources.selfContained(s.file, s.block()+exampleSettings)
		u.propose(f, fresh, damagedMarkers)
		return err
	}

	own := strings.Replace(f.text, old, s.block(), 1)
	fresh, err := u.sources.selfContained(s.file, settingsIn(own))
	u.writeFacts(f, u.chooseCode(f, own, fresh))
	return err
}

// chooseCode returns the fresh text of a script, or the user's own if that has edits.
func (u *update) chooseCode(f userFile, own, fresh string) string {
	switch {
	case isUnedited(own):
		return fresh
	case f.stamp.checksum == stampOf(fresh).checksum: // the edits are based on today's script
		u.outcome.Kept = append(u.outcome.Kept, f.path)
		return stampLine.ReplaceAllString(own, stampLine.FindString(fresh))
	}
	u.propose(f, fresh, "it has edits")
	return own
}

func (u *update) replaceOlder(f userFile, s *site, script string) {
	reason := "predated the library, and was replaced together with any edits" + listLost(valuesOfOlder(f.text), s.block())
	u.writeWithBackup(f, script, reason, "carry over your edits")
}

// writeFacts writes a file with a new block of facts.
func (u *update) writeFacts(f userFile, text string) {
	old, isEdited := blockIn(f.text)
	if !isEdited {
		u.write(f, text)
		return
	}
	block, _ := blockIn(text)
	reason := "had edits among the generated facts, which no longer apply" + listLost(valuesIn(old), block)
	u.writeWithBackup(f, text, reason, fmt.Sprintf("put your own values below the line %q", blockEnd))
}

func listLost(old map[string]string, block string) string {
	names := lostValues(old, block)
	if len(names) == 0 {
		return ""
	}
	return " (changed: " + strings.Join(names, ", ") + ")"
}

const damagedMarkers = "the comments that enclose its generated facts or its settings are missing or changed"

// propose writes the new text next to a file that cannot be updated.
func (u *update) propose(f userFile, text, reason string) {
	proposal := f.beside(".new", text)
	u.write(proposal, text)
	u.outcome.Problems = append(u.outcome.Problems,
		fmt.Sprintf("%s is not up to date, because %s; copy your edits into %s, and move that file into its place", f.path, reason, proposal.path))
}

func (u *update) writeWithBackup(f userFile, text, reason, advice string) {
	backup := f.beside(".old", f.content)
	u.write(backup, f.content)
	warning := fmt.Sprintf("%s %s; the previous file is %s: %s, and then delete it", f.path, reason, backup.path, advice)
	u.writes = append(u.writes, write{file: f, content: text, warning: warning})
}

func (u *update) write(f userFile, content string) {
	if !f.exists || content != f.content {
		u.writes = append(u.writes, write{file: f, content: content})
	}
}

// changes reports whether the update will write a file.
func (u *update) changes(f userFile) bool {
	return slices.ContainsFunc(u.writes, func(w write) bool { return w.file.path == f.path })
}

func (u *update) warn(warnings ...string) {
	u.outcome.Warnings = append(u.outcome.Warnings, warnings...)
}

func (u *update) apply() error {
	for _, w := range u.writes {
		if err := w.file.replace(w.content); err != nil {
			return fmt.Errorf("write %s: %w", w.file.path, err)
		}
		u.outcome.Changes = append(u.outcome.Changes, w.String())
		if w.warning != "" {
			u.warn(w.warning)
		}
	}
	for _, path := range u.obsolete {
		if err := os.Remove(path); err != nil {
			return err
		}
		u.outcome.Changes = append(u.outcome.Changes, "removed "+path)
	}
	return nil
}

func (w write) String() string {
	switch f := w.file; {
	case !f.exists:
		return "created " + f.path
	case f.text != f.content:
		return "updated " + f.path + ", and converted its CRLF line endings, which bash cannot read"
	}
	return "updated " + w.file.path
}
