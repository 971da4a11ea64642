package page

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// needs finds the values, hosts and variables that a Markdown runbook is missing, and proposes flags that supply them.
type needs struct {
	page    *Page
	options Options
	values  *values
	calls   []typedCall
}

// typedCall is a call with its line and its shell.
type typedCall struct {
	call  shellscan.Call
	line  line
	shell Shell
}

func newNeeds(p *Page, o Options, v *values, lines []line) needs {
	n := needs{page: p, options: o, values: v}
	byNumber := map[int]line{}
	for _, l := range lines {
		byNumber[l.number] = l
	}
	for _, step := range p.Steps {
		for _, c := range shellscan.Calls(step.Text) {
			n.calls = append(n.calls, typedCall{c, byNumber[step.Line+c.Line-1], step.Shell})
		}
	}
	return n
}

// set returns the --set flag that replaces a text, or the zero Flag if --set cannot replace it.
func (n needs) set(text, value string) Flag {
	if _, given := n.options.Set[text]; given || !strings.Contains(n.values.written, text) {
		return Flag{}
	}
	return Flag{Name: "set", Key: text, Value: value}
}

// template matches placeholders that are valid shell words, such as {{ NAME }} and YYYY-MM-DD. It captures the name in braces.
var template = lazyregexp.New(`\{\{ *([A-Z][A-Z\d_]*) *\}\}|YYYY-?MM-?DD(?:[-_T]?HH-?MM(?:-?SS)?)?`)

const valueHint = "to compute a value during the drill, pass --set 'NAME=$(COMMAND)'; to keep the text unchanged, pass --set 'NAME=<NAME>'"

// proposeValues proposes --set for placeholders. It records an error for each --set that matched nothing, and for each
// placeholder without a value.
func (n needs) proposeValues() {
	p, v := n.page, n.values
	for _, key := range slices.Sorted(maps.Keys(v.set)) {
		if !v.used[key] {
			p.refusals = append(p.refusals, fmt.Errorf("--set %s matches nothing: no step of %s contains <%s>, with or without the angle brackets", key,
				v.page, key))
		}
	}
	for _, m := range v.missing {
		p.refusals = append(p.refusals, hint.Add(fmt.Errorf("%s:%d: <%s> has no value", v.page, m.Line, m.Text), valueHint))
	}
	if n.proposeBackup() {
		return // the proposed backup may already replace some of the placeholders
	}
	for _, m := range v.missing {
		p.proposeFlag(m.Line, "these placeholders have no value:", "<"+m.Text+">", valueHint, n.set(m.Text, FillIn))
	}
	for _, c := range n.calls {
		for _, m := range template.FindAllStringSubmatch(c.call.Text, -1) {
			p.proposeFlag(c.line.number, "this may be a placeholder:", m[0], "--set 'TEXT=VALUE' replaces any text", n.set(cmp.Or(m[1], m[0]), FillIn))
		}
	}
}

// proposeBackup proposes Options.Backup for each restored file whose name has a placeholder.
func (n needs) proposeBackup() (proposed bool) {
	for _, file := range n.restoredFiles() {
		text := n.values.asWritten(file.Text)
		if text == file.Text && !template.MatchString(text) {
			continue
		}
		key := text
		if placeholder.FindString(text) == text {
			key = text[1 : len(text)-1]
		}
		if f := n.set(key, n.options.Backup); f != (Flag{}) {
			n.page.proposeFlag(file.Line, "the snapshot to restore has a placeholder:", text, "the backup for this disaster is "+n.options.Backup, f)
			proposed = true
		}
	}
	return proposed
}

// restoredFiles returns the snapshots that the runbook restores but does not create. Options.Backup can be substituted for
// them.
func (n needs) restoredFiles() (files []Excerpt) {
	if n.options.Backup == "" {
		return nil
	}
	written := map[string]bool{}
	for _, c := range n.calls {
		if !c.call.ReadOnly() && !c.call.Is(shellscan.RestoresSnapshot) {
			for _, arg := range c.call.Args {
				written[arg[strings.LastIndex(arg, ":")+1:]] = true // also as HOST:FILE
			}
		}
	}
	for _, c := range n.calls {
		if file := snapshotOf(c.call); file != "" && !written[file] {
			files = append(files, Excerpt{Line: c.line.number, Text: file})
		}
	}
	return files
}

// snapshotOf returns the file that a call restores, or "".
func snapshotOf(c shellscan.Call) string {
	if !c.Is(shellscan.RestoresSnapshot) {
		return ""
	}
	for i := slices.Index(c.Args, "restore") + 1; i < len(c.Args); i++ {
		if !strings.HasPrefix(c.Args[i], "-") {
			return c.Args[i]
		}
		if !strings.Contains(c.Args[i], "=") {
			i++ // skip the flag's value
		}
	}
	return ""
}
