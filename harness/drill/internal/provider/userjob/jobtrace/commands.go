package jobtrace

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Commands returns the commands that ran outside traps, and the programs that they looked for in vain. A pipeline is one
// command. exitCode is the job's.
func (r Run) Commands(exitCode int) (_ []harness.TracedCommand, probes []harness.Sighting) {
	var b builder
	for _, e := range r.events() {
		b.add(e)
		if !b.running {
			continue
		}
		b.last().Output += shellPrefix.ReplaceAllString(e.printed, "")
		if e.missing != "" {
			probes = append(probes, harness.Sighting{Missing: harness.Lack{Kind: harness.LacksProgram, Name: e.missing}, Line: b.last().Place, Probe: true})
		}
	}
	b.end([]int{exitCode}) // nothing is logged after exec
	commands := withoutRepeats(b.commands)
	dropLiterals(commands)
	return commands, probes
}

// shellPrefix matches the prefix of a bash error. Its line number is off by one, because tracing inserts a line.
var shellPrefix = lazyregexp.New(`(?m)^(\S+: line \d+|bash): `)

// Exit statuses of the shell.
const (
	exitSyntax     = 2
	exitBrokenPipe = 141
)

// builder turns events into commands.
type builder struct {
	commands []harness.TracedCommand
	current  event // the last command, or the last part of its pipeline
	running  bool  // the last command has no status yet
	inTrap   bool
}

func (b *builder) last() *harness.TracedCommand { return &b.commands[len(b.commands)-1] }

func (b *builder) add(e event) {
	c := b.current
	// In a trap, and on entering a function, bash repeats the last command.
	repeats := e.text == c.text
	switch {
	case b.inTrap && (repeats || e.level > c.level):
	case b.running && e.isPipedFrom(c):
		b.last().Text += " | " + e.text
		b.current = e
	case repeats && e.depth > c.depth:
	case repeats && e.level == c.level:
		b.end(e.finalStatuses(c))
		b.inTrap = true
	case b.running && e.isCalledBy(c):
		b.last().Function = true
		b.begin(e)
	case b.running && e.isPartOf(c, b.last().Text):
	case b.running && e.level > c.level && c.feedsPipe(): // its status is not yet known
		b.begin(e)
	case len(e.stack) == 0: // the script has ended
		b.end(e.finalStatuses(c))
		b.begin(e)
	default:
		b.end(e.parts)
		b.begin(e)
	}
}

func (b *builder) begin(e event) {
	b.current = e
	b.inTrap = false
	b.running = len(e.stack) > 0
	if b.running {
		b.commands = append(b.commands, harness.TracedCommand{Place: e.stack.String(), Text: e.text, Tested: e.isTested()})
	}
}

// end gives the running command the status of the last part of its pipeline that failed, as pipefail does.
func (b *builder) end(parts []int) {
	if !b.running {
		return
	}
	b.running = false
	if callOf(b.current.text).Is(shellscan.Controls) { // the head of a loop leaves the previous status
		return
	}
	c := b.last()
	for i, status := range parts {
		if status != 0 && (status != exitBrokenPipe || i == len(parts)-1) {
			c.Failed = true
			c.ExitCode = status
			c.InPipe = parts[len(parts)-1] == 0
		}
	}
}

// finalStatuses returns the statuses of the command c, which the script left for e. PIPESTATUS does not show an `exit`, or
// an error of the shell such as an unset variable. A syntax error is not in c, but after it.
func (e event) finalStatuses(c event) []int {
	shellFailed := e.status != 0 && e.status != exitSyntax && slices.Equal(e.parts, []int{0})
	if traced.Exits(c.text) || shellFailed {
		return []int{e.status}
	}
	return e.parts
}
