package diagnosis

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// mayBeRefilled reports whether a line after remover may have put files back into a directory. The effects do not show new files
// in a data directory, because etcd creates some itself. So every line counts whose target is not known to be elsewhere.
func (d *drill) mayBeRefilled(dir string, remover *line) bool {
	mayReach := func(file string) bool {
		file = path.Clean(file)
		return !path.IsAbs(file) || inside(file, dir) || inside(dir, file) || file == "/"
	}
	return slices.ContainsFunc(d.after(remover), func(l *line) bool {
		switch {
		case slices.ContainsFunc(l.Writes, mayReach):
			return true
		case l.Program == "cp", l.Program == "mv":
			return mayReach(l.target()) || l.flag("-t") != ""
		case l.Action == harness.ActionWrite && l.Writes != nil:
			return false
		case l.Program == "mkdir", l.Program == "systemctl", l.Program == "journalctl", l.Program == "etcdctl" && !restores(l):
			return false
		}
		return does(harness.ActionCopy, harness.ActionMove, harness.ActionWrite, harness.ActionChange)(l)
	})
}

// isRefilledBeforeStart reports whether a team may have put files back into a data directory before it next started etcd.
func (d *drill) isRefilledBeforeStart(e harness.StepEffect, remover *line) bool {
	start := lists.Find(d.Starts, func(s harness.HostStart) bool { return s.Host == e.Host && s.At > e.At })
	if start == nil {
		return false
	}
	past := d.asOf(start.At)
	return !d.ranThrough(e.Host, d.beginOf(e), e.At) && past.mayBeRefilled(e.Name, remover)
}

// removal returns the last removal of a host's data, or nil if there was none or the same data was put back.
func (d *drill) removal(host string) *harness.StepEffect {
	e := d.effect(host, harness.ObjectData, harness.ChangeRemoved, harness.ChangeReplaced)
	if e == nil || e.Change == harness.ChangeReplaced {
		return e
	}
	created := d.effectOn(host, e.Name, harness.ChangeCreated)
	if created == nil || created.At < e.At {
		return e
	}
	aside := d.lineOf(e, empties(e.Name), removes)
	back := d.lineOf(created, fills(e.Name))
	if aside != nil && back != nil && undoes(back, aside) {
		return nil
	}
	return e
}

// undoes reports whether back moves or copies what aside has moved. The target of aside is either the new name of the data, or a
// directory that may have other data too.
func undoes(back, aside *line) bool {
	if back.target() == "" || aside.target() == "" {
		return false
	}
	source := path.Clean(back.Operands[0])
	isUnder := func(name string) bool { return inside(source, path.Join(aside.target(), name)) }
	return source == path.Clean(aside.target()) || slices.ContainsFunc([]string{path.Base(aside.Operands[0]), "member", "*"}, isUnder)
}

// disabled returns the last disabling or masking of a unit of a host that was not enabled again, or nil.
func (d *drill) disabled(host string) *harness.StepEffect {
	return last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && e.Object == harness.ObjectUnit && d.effectOn(host, e.Name).Change == harness.ChangeDisabled
	})
}

// isUnset reports whether the last edit of a setting in a host's configuration has removed it.
func (d *drill) isUnset(host, name string) bool {
	e := d.edit(host, name)
	sets := func(added string) bool { return namesSetting(added, name) && !strings.Contains(added, "false") }
	return e != nil && !slices.ContainsFunc(e.Added, sets)
}
