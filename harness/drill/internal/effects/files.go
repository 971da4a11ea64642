package effects

import (
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// files is the last known state of etcd's files on one host. A deleted file has no Identity, but keeps its last text, mode and
// owner, for comparison with a later file at that path.
type files struct {
	byPath map[string]etcdfiles.File
	units  map[string]string
}

// update stores a new state, and returns the changes from the previous one. byEtcd means that any new data was created by etcd
// rather than by a step.
func (f *files) update(now etcdfiles.State, byEtcd bool) (found []harness.StepEffect) {
	known := map[string]etcdfiles.File{}
	for _, path := range slices.Sorted(maps.Keys(now.Files)) {
		was, is := f.byPath[path], now.Files[path]
		if change := contentChange(was, is, byEtcd); change != "" {
			e := harness.StepEffect{Object: is.Object, Name: path, Change: change}
			before := linesOf(was.Text)
			after := linesOf(is.Text)
			e.Added = onlyIn(after, before)
			e.Removed = onlyIn(before, after)
			found = append(found, e)
		}
		found = append(found, lostParts(was, is)...)
		found = append(found, accessChanges(was, is)...)
		if is.Mode == "" {
			is.Text = was.Text
			is.Mode = was.Mode
			is.Owner = was.Owner
			is.Readers = was.Readers
		}
		known[path] = is
	}
	for _, unit := range slices.Sorted(maps.Keys(now.Units)) {
		e := harness.StepEffect{Object: harness.ObjectUnit, Name: unit, Change: harness.ChangeDisabled, Before: f.units[unit], After: now.Units[unit]}
		if e.After == etcdfiles.Enabled {
			e.Change = harness.ChangeEnabled
		}
		if e.Before != e.After {
			found = append(found, e)
		}
	}
	f.byPath = known
	f.units = now.Units
	return found
}

// hasData reports whether the directory that etcd's settings name has data.
func (f *files) hasData() bool {
	for _, file := range f.byPath {
		if file.Object == harness.ObjectData && file.Flag != "" && file.Identity != "" {
			return true
		}
	}
	return false
}

// contentChange returns how a step has changed a file's content, or "" if it has not.
func contentChange(was, is etcdfiles.File, byEtcd bool) harness.EffectChange {
	isData := is.Object == harness.ObjectData
	switch {
	case was.Identity == is.Identity, isData && byEtcd && was.Identity == "":
		return ""
	case is.Identity == "", isData && byEtcd:
		return harness.ChangeRemoved
	case was.Identity == "":
		return harness.ChangeCreated
	case isData:
		return harness.ChangeReplaced
	}
	return harness.ChangeModified
}

// lostParts returns an effect if files were removed from an otherwise unchanged data directory. It ignores new files, because
// etcd creates those.
func lostParts(was, is etcdfiles.File) []harness.StepEffect {
	lost := onlyIn(was.Parts, is.Parts)
	if len(lost) == 0 || was.Identity != is.Identity {
		return nil
	}
	return []harness.StepEffect{{Object: is.Object, Name: is.Path, Change: harness.ChangeModified, Removed: lost}}
}

// accessChanges returns the changes to a file's owner and mode. Access can also change through a parent directory or a
// contained file. That is reported as a mode change with equal Before and After.
func accessChanges(was, is etcdfiles.File) (found []harness.StepEffect) {
	if was.Mode == "" || is.Mode == "" {
		return nil
	}
	if was.Owner != is.Owner {
		found = append(found, harness.StepEffect{Object: is.Object, Name: is.Path, Change: harness.ChangeOwner, Before: was.Owner, After: is.Owner})
	}
	sameFile := was.Owner == is.Owner && was.Identity == is.Identity && is.Identity != ""
	sameAccess := slices.Equal(was.Readers, is.Readers) && slices.Equal(was.Writers, is.Writers)
	opened := slices.Contains(is.Readers, harness.AllUsers) && !slices.Contains(was.Readers, harness.AllUsers)
	if was.Mode != is.Mode || opened || (sameFile && !sameAccess) {
		found = append(found, harness.StepEffect{Object: is.Object, Name: is.Path, Change: harness.ChangeMode, Before: was.Mode, After: is.Mode})
	}
	return found
}

// podVariable matches an environment variable in a manifest. linesOf rewrites it as NAME=VALUE, because a password is
// recognised by the variable's name.
var podVariable = lazyregexp.New(`- name: *["']?(\w+)["']?\s+value: *`)

// linesOf returns the trimmed lines of a file, without comments and passwords.
func linesOf(text string) (lines []string) {
	for line := range strings.Lines(password.Mask(podVariable.ReplaceAllString(text, "$1="))) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' && line[0] != ';' {
			lines = append(lines, line)
		}
	}
	return lines
}

// maxChanged limits the bytes in each of StepEffect.Added and StepEffect.Removed.
const maxChanged = 2 << 10

// onlyIn returns the lines that are not in others, up to maxChanged bytes. It never truncates a line, because a partial
// password could not be masked later.
func onlyIn(lines, others []string) (only []string) {
	count := map[string]int{}
	for _, line := range others {
		count[line]++
	}
	room := maxChanged
	for _, line := range lines {
		if count[line] > 0 {
			count[line]--
		} else if len(line) <= room {
			only = append(only, line)
			room -= len(line)
		}
	}
	return only
}
