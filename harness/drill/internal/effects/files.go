package effects

import (
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// files are etcd's files on one host. A file that is gone has no Identity, but keeps its last text, mode and owner, so that
// its successor is compared with them.
type files struct {
	byPath map[string]etcdfiles.File
	units  map[string]string
}

// update takes a new state, and returns the changes. byEtcd says that etcd itself has made any new data.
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

// contentChange returns "" if no step has changed the content.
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

// lostParts returns an effect if the same data have lost files. New files are no effect, because etcd creates them.
func lostParts(was, is etcdfiles.File) []harness.StepEffect {
	lost := onlyIn(was.Parts, is.Parts)
	if len(lost) == 0 || was.Identity != is.Identity {
		return nil
	}
	return []harness.StepEffect{{Object: is.Object, Name: is.Path, Change: harness.ChangeModified, Removed: lost}}
}

// accessChanges compares the owner and the mode. If the access has changed by a directory above or by a file within, that
// is a change of the mode whose Before and After are equal.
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

// podVariable matches a variable in a manifest. It becomes one line NAME=VALUE, because only its name shows a password.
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

// maxChanged is how many bytes of the added lines an effect has, and of the removed ones.
const maxChanged = 2 << 10

// onlyIn returns the lines that the others lack, as far as they fit. It cuts no line, because a part of a password could
// not be masked later.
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
