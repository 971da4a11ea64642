package diagnosis

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// on returns the lines that ran on a host.
func (d *drill) on(host string) []*line {
	return lists.Filter(d.lines, func(l *line) bool { return l.Host == host })
}

// before returns the lines that ran before l on the same host. l may be nil.
func (d *drill) before(l *line) []*line {
	if l == nil {
		return nil
	}
	lines := d.on(l.Host)
	if at := slices.Index(lines, l); at >= 0 {
		return lines[:at]
	}
	return lists.Filter(lines, func(other *line) bool { return other.step.At < l.step.At })
}

// after returns the lines that ran after l on the same host. l may be nil.
func (d *drill) after(l *line) []*line {
	if l == nil {
		return nil
	}
	lines := d.on(l.Host)
	if at := slices.Index(lines, l); at >= 0 {
		return lines[at+1:]
	}
	return lists.Filter(lines, func(other *line) bool { return other.step.At > l.step.At })
}

// callsOf returns the lines of a step on a host, or else on any host.
func (d *drill) callsOf(step int, host string) []*line {
	lines := lists.Filter(d.lines, func(l *line) bool { return l.Step == step })
	if here := lists.Filter(lines, func(l *line) bool { return l.Host == host }); here != nil {
		return here
	}
	return lines
}

// within picks one line of a step: the line that matches the tests, or else the only call, or else the only modifying call, or
// else the whole step.
func (d *drill) within(step int, host string, tests ...test) *line {
	lines := d.callsOf(step, host)
	switch l := lastOf(lines, tests...); {
	case l != nil || lines == nil:
		return l
	case len(lines) == 1:
		return lines[0]
	case lists.Count(lines, changes) == 1:
		return lastOf(lines, changes)
	}
	return wholeStep(lines[0].step)
}

// effect returns the last effect on an object of a host, or nil. If changes are given, it is one of them.
func (d *drill) effect(host string, object harness.EffectObject, changes ...harness.EffectChange) *harness.StepEffect {
	return last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && e.Object == object && (changes == nil || slices.Contains(changes, e.Change))
	})
}

// effectOn returns the last effect on a file of a host, or nil.
func (d *drill) effectOn(host, file string, changes ...harness.EffectChange) *harness.StepEffect {
	return last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && e.Name == file && (changes == nil || slices.Contains(changes, e.Change))
	})
}

// edit returns the last change of a host's configuration that added or removed a line with a setting, or nil. Any line
// counts if the setting is "".
func (d *drill) edit(host, name string) *harness.StepEffect {
	return last(d.Effects, func(e harness.StepEffect) bool {
		parked := e.Change == harness.ChangeRemoved && d.effectOn(host, e.Name, harness.ChangeCreated) != nil
		changed := strings.Join(slices.Concat(e.Added, e.Removed), "\n")
		return e.Host == host && !parked && changed != "" && (name == "" || namesSetting(changed, name))
	})
}

// addedBy returns the line that last added a text to a host's configuration, or nil.
func (d *drill) addedBy(host, text string) *line {
	return d.editor(last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && strings.Contains(strings.Join(e.Added, "\n"), text)
	}), all(changes, triesEdit, mentions(text)))
}

// lineOf returns the line that caused e, or nil if e is nil. The tests choose among the calls of e's step.
func (d *drill) lineOf(e *harness.StepEffect, tests ...test) *line {
	if e == nil {
		return nil
	}
	able := ableTo(*e)
	return d.within(e.Step, e.Host, append(tests, all(able, mentions(e.Name)), all(able, mentions(path.Base(e.Name))), able)...)
}

// ableTo matches the kinds of call that could have caused e.
func ableTo(e harness.StepEffect) test {
	switch {
	case e.Change == harness.ChangeOwner:
		return chowns
	case e.Change == harness.ChangeMode:
		return chmods
	case e.Object == harness.ObjectUnit:
		return does(harness.ActionEnable, harness.ActionDisable)
	case e.Object == harness.ObjectMember:
		return runs(map[harness.EffectChange]string{
			harness.ChangeAdded: "member add", harness.ChangeRemoved: "member remove",
			harness.ChangePromoted: "member promote", harness.ChangeUpdated: "member update",
		}[e.Change])
	case e.Change == harness.ChangeRemoved:
		return removes
	}
	return all(changes, either(triesEdit, moves, restores, certifies))
}

// editor returns the line that changed the text of a file. A file is often edited elsewhere, and then moved into its place.
func (d *drill) editor(e *harness.StepEffect, tests ...test) *line {
	l := d.lineOf(e, tests...)
	if l == nil || e.Object != harness.ObjectConfiguration || e.Change == harness.ChangeRemoved || len(e.Added)+len(e.Removed) == 0 || l.target() == "" {
		return l
	}
	source := path.Base(l.Operands[0])
	if strings.Contains(source, "*") {
		source = path.Base(e.Name)
	}
	copies := func(b *line) bool {
		return b.Action == harness.ActionCopy && len(b.Operands) > 0 && path.Base(b.Operands[len(b.Operands)-1]) == source
	}
	writers := lists.Filter(d.before(l), either(all(changes, triesEdit), copies))
	return cmp.Or(lastOf(writers, append(tests, mentions(source))...), l)
}

// setter returns the line that last changed a setting in a host's configuration, or else the last that tried to; or nil.
func (d *drill) setter(host, name string) *line {
	sets := all(changes, naming(name))
	if d.documented() {
		return lastOf(d.on(host), sets, mentions("kind: Pod"))
	}
	return cmp.Or(d.editor(d.edit(host, name), all(sets, triesEdit)), lastOf(d.on(host), all(triesEdit, naming(name))))
}

// filler returns the line that last put data into a host's data directory, or nil.
func (d *drill) filler(host string) *line {
	dir := d.dataDir(host)
	puts := either(restores, fills(dir))
	return cmp.Or(d.lineOf(d.effectOn(host, dir, harness.ChangeCreated, harness.ChangeReplaced), puts), lastOf(d.on(host), puts), d.restoreOn(host))
}

// during returns the line that started or stopped a host's etcd at the given time, or nil. That is the last line that matches t
// or changed etcd's manifest, or else the program or task that was running at the time.
func (d *drill) during(host string, at time.Duration, t test) *line {
	lines := lists.Filter(d.on(host), func(l *line) bool { return l.step.At <= at })
	changesManifest := all(changes, mentions("manifests"))
	if !d.documented() {
		manifest := d.lineOf(last(d.Effects, func(e harness.StepEffect) bool {
			return e.Host == host && isEtcdManifest(e) && slices.ContainsFunc(lines, func(l *line) bool { return l.Step == e.Step })
		}))
		changesManifest = func(l *line) bool { return l == manifest }
	}
	unknown := does(harness.ActionChange)
	if l := lastOf(lines, anything); l != nil && l.step.Kind == harness.StepTask && at <= l.step.At+l.step.Took {
		return d.within(l.Step, host, t, changesManifest)
	}
	return lastOf(lines, either(t, changesManifest), func(l *line) bool { return unknown(l) && at <= l.step.At+l.step.Took })
}

// starter returns the line that last started a host's etcd, or nil.
func (d *drill) starter(host string) *line {
	s := d.lastStart(host, asked)
	if s == nil {
		return nil
	}
	return d.during(host, s.At, starts)
}
