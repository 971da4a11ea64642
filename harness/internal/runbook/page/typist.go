package page

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// typist turns code blocks into steps. It simulates an operator who types each line, and tracks which shell is current as
// commands such as ssh, sudo -i and exit open and close shells.
type typist struct {
	name    string
	options Options
	steps   []Step

	promptsMove bool
	open        []session // the logins that have not exited yet
	logins      int
	block       int
	isRoot      bool // a root annotation has made the operator root in the hosts' initial shells
	entries     int
	errexit     map[Shell]bool    // the shells in which the runbook has run `set -e`
	sudo        map[string]bool   // sudo, and the runbook's functions that call it
	variables   map[string]string // the last value of each, for `ssh $HOST`
	prompts     map[string]string // maps each unknown host in a prompt to the Shell.On where it first appeared
	unknown     []Excerpt         // the first login to each host that the cluster lacks
}

// session is a shell that a login has opened.
type session struct {
	shell Shell
	block int
	from  string // the on= annotation of the line that opened it
}

// typeAll converts the blocks into steps. A part gets a Rule here only if the runbook itself determines it; applyRules sets the
// others. typeAll also returns the first login to each host that the cluster lacks.
func typeAll(name string, blocks [][]line, o Options) (steps []Step, unknown []Excerpt, err error) {
	t := typist{
		name: name, errexit: map[Shell]bool{}, options: o, sudo: map[string]bool{"sudo": true},
		variables: map[string]string{}, prompts: map[string]string{},
	}
	hosts := map[string]bool{}
	for _, l := range slices.Concat(blocks...) {
		hosts[o.Host(l.prompt.host)] = true
	}
	delete(hosts, "")
	t.promptsMove = o.On == "" || len(hosts) > 1 // with --on, a single host in the prompts is only an example
	for i, lines := range blocks {
		t.block = i
		if err := t.typeBlock(lines); err != nil {
			return nil, nil, err
		}
	}
	return t.steps, t.unknown, nil
}

func (t *typist) typeBlock(lines []line) error {
	joins := false // the next part may join the last step
	for _, e := range entriesOf(lines) {
		t.noteRoot(e.lines[:e.first.number-e.lines[0].number+1])
		at, shell := t.shellOf(e.first)
		if e.logsOut() && (at >= 0 || e.first.prompt.host != "") {
			if at >= 0 {
				t.open = slices.Delete(t.open, at, at+1)
			}
			joins = false
			continue
		}
		if on, ok := e.setsErrexit(); ok {
			t.errexit[shell] = on
		}
		part, err := t.partOf(e, shell)
		if err != nil {
			return fmt.Errorf("%s:%d: %w", t.name, e.first.number, err)
		}
		if !joins || t.steps[len(t.steps)-1].Shell != shell {
			t.steps = append(t.steps, Step{Line: part.Line, Shell: shell, AtHome: e.first.prompt.home})
		}
		t.steps[len(t.steps)-1].add(part, e)
		joins = true
		t.noteRoot(e.lines)
	}
	t.noteRoot(lines)
	return nil
}

func (s *Step) add(part Part, e entry) {
	if own := slices.DeleteFunc(slices.Clone(e.lines), func(l line) bool { return !l.standsIn || !l.isCommand() }); len(own) > 0 {
		s.StandIns = append(s.StandIns, Excerpt{Line: own[0].number, Text: strings.TrimSpace(textOf(own))})
	}
	if !e.needsLastShell() || len(s.Parts) == 0 || s.Parts[len(s.Parts)-1].Rule == LeftOut {
		s.Parts = append(s.Parts, part)
		return
	}
	last := &s.Parts[len(s.Parts)-1]
	last.Text += part.Text
	last.purpose = max(last.purpose, part.purpose)
	last.Defines = false
}

func (t *typist) noteRoot(lines []line) {
	t.isRoot = t.isRoot || slices.ContainsFunc(lines, func(l line) bool { return l.mark.root })
}

// placeOf returns the machines that a line's annotation or prompt selects, or "".
func (t *typist) placeOf(l line) string {
	switch {
	case l.mark.on != "":
		return l.mark.on
	case t.promptsMove && t.options.Host(l.prompt.host) != "":
		return l.prompt.host
	}
	return t.prompts[l.prompt.host]
}

// shellOf returns the shell that runs a line, and its index among the open logins, or -1.
func (t *typist) shellOf(l line) (at int, shell Shell) {
	place := t.placeOf(l)
	at = -1
	shell = Shell{On: cmp.Or(place, t.options.On, Workstation)}
	for i, s := range t.open {
		follows := s.from == l.mark.on && (place == "" || (l.mark.on != "" && s.block == t.block))
		if follows || t.options.isSame(s.shell.On, shell.On) {
			at = i
			shell = s.shell
		}
	}
	if place == "" && l.prompt.host != "" {
		t.prompts[l.prompt.host] = shell.On
	}
	return at, shell
}

// isSame reports whether two values of Shell.On are the same machines.
func (o Options) isSame(a, b string) bool {
	if len(o.Members) == 1 && a != Workstation && b != Workstation && (a == Each || b == Each) {
		return true
	}
	return cmp.Or(o.Host(a), a) == cmp.Or(o.Host(b), b)
}

// maxEntries limits the commands in a runbook, and so the number of files that are copied to the machines.
const maxEntries = 2000

func (t *typist) partOf(e entry, shell Shell) (part Part, err error) {
	t.entries++
	if t.entries > maxEntries {
		return part, hint.Add(fmt.Errorf("the Markdown runbook has more than %d commands", maxEntries), "select a part with --section")
	}
	if inner := e.innerMark(); inner != 0 {
		return part, hint.Add(fmt.Errorf("an annotation refers to line %d, which is in the middle of this command", inner),
			"start the annotation's range at the command's first line")
	}
	part = Part{Line: e.lines[0].number, Text: e.text, Rule: e.first.mark.rule, Pause: e.first.pause, purpose: shellscan.PurposeOf(e.calls)}
	if shellscan.OnlyWatches(e.calls) {
		part.Rule = cmp.Or(part.Rule, LeftOut)
	}
	if t.errexit[shell] {
		part.Rule = cmp.Or(part.Rule, MustPass)
	}
	if login, ok := e.login(); ok {
		part.purpose = shellscan.Guard
		part.Login, err = t.logIn(e, login, shell)
		return part, err
	}
	mayBeUser := shell.Login == 0 && shell.On != Workstation && !t.isRoot && !e.first.prompt.root && t.options.SSHUser != "root"
	part.StartsJob = e.startsJob()
	part.AsSSHUser = mayBeUser && e.first.prompt.user && part.purpose >= shellscan.Preparation
	part.Defines = len(e.stmts) == 1 && len(e.calls) > 0 && e.calls[0].Is(shellscan.Defines)
	for _, c := range e.calls {
		t.noteVariables(c)
		switch {
		case c.Is(shellscan.Defines):
			t.sudo[c.Args[0]] = false
		case !t.sudo[c.Outermost()]:
		case c.Function != "":
			t.sudo[c.Function] = true
		case mayBeUser:
			part.AsSSHUser = true
		}
	}
	return part, nil
}

func (t *typist) noteVariables(c shellscan.Call) {
	for _, arg := range c.Args {
		if name, value, ok := strings.Cut(arg, "="); ok && slices.Contains(c.Sets, name) && len(c.Wrappers) == 0 {
			const maxHostname = 255
			value = t.expand(value)
			t.variables[name] = value[:min(len(value), maxHostname)]
		}
	}
}

func (t *typist) expand(text string) string {
	return os.Expand(text, func(name string) string { return t.variables[name] })
}

// logIn opens a shell from another one.
func (t *typist) logIn(e entry, l shellscan.Login, from Shell) (*Login, error) {
	if !e.isOneCommand() {
		return nil, hint.Add(errors.New("the line opens a shell, and its other commands would not run in that shell"),
			"put the command that opens the shell on its own line")
	}
	t.logins++
	to := Shell{On: from.On, Login: t.logins, User: cmp.Or(l.User, from.User)}
	if l.Host != "" {
		to.On = t.expand(l.Host)
		to.User = cmp.Or(t.expand(l.User), t.options.SSHUser)
		if t.options.Host(to.On) == "" && !slices.ContainsFunc(t.unknown, func(host Excerpt) bool { return host.Text == l.Host }) {
			t.unknown = append(t.unknown, Excerpt{Line: e.first.number, Text: l.Host})
		}
	}
	t.open = append(t.open, session{shell: to, block: t.block, from: e.first.mark.on})
	return &Login{Number: to.Login, Command: l}, nil
}
