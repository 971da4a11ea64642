package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// Proposal suggests an annotation or a flag that a Markdown runbook may need. It is only advice, and does not affect a drill.
type Proposal struct {
	Line    int
	Problem string // the beginning of a sentence, which Text ends
	Text    string
	Remedy  string
	Flag    Flag // the flag that fixes the problem, or zero
}

func (p *Page) propose(line int, problem, text, remedy string) {
	p.proposeFlag(line, problem, text, remedy, Flag{})
}

func (p *Page) proposeFlag(line int, problem, text, remedy string, f Flag) {
	p.Proposals = append(p.Proposals, Proposal{Line: line, Problem: problem, Text: strings.TrimSpace(text), Remedy: remedy, Flag: f})
}

// callsIn returns the calls in a text that may still have placeholders.
func callsIn(text string) []shellscan.Call {
	return shellscan.Calls(placeholder.ReplaceAllString(text, FillIn))
}

// isKnown reports whether package shellscan recognizes a call's program.
func isKnown(c shellscan.Call) bool {
	return !c.Unparsed && (c.Action != shellscan.Other || c.Subcommand != "")
}

// isKnownCommand reports whether a text begins with a known program and at least two arguments.
func isKnownCommand(text string) bool {
	calls := callsIn(text)
	return len(calls) > 0 && isKnown(calls[0]) && len(calls[0].Args) > 1
}

func (p *Page) proposeInline(b block) {
	if isKnownCommand(b.text) && shellscan.PurposeOf(callsIn(b.text)) == shellscan.Change {
		p.propose(b.line, "inline code does not run:", b.text, "if it is a step, put <!-- firedrill: inline --> before it")
	}
}

// proposeBare proposes --bare-blocks if one of its blocks has a step of the runbook, or if none of the chosen blocks runs.
func (p *Page) proposeBare(bare, chosen []block) {
	isStep := func(c shellscan.Call) bool { return isKnown(c) && !isSampleSetting(c, chosen) }
	othersRun := slices.ContainsFunc(chosen, func(b block) bool { return !b.marks.whole.skip })
	needed := !othersRun || slices.ContainsFunc(bare, func(b block) bool { return slices.ContainsFunc(callsOf(b), isStep) })
	for _, b := range bare {
		if needed {
			p.omit(b.line, "not a shell block (no language)", b.text)
			p.proposeFlag(b.line, "blocks without a language do not run:", firstLine(b), "add --bare-blocks", Flag{Name: "bare-blocks"})
		} else {
			p.leaveOut(b, "not a shell block (no language)")
		}
	}
}

// isSampleSetting reports whether a call only assigns variables that none of the blocks reads, as an excerpt of a file does.
func isSampleSetting(c shellscan.Call, blocks []block) bool {
	isRead := func(name string) bool {
		return slices.ContainsFunc(blocks, func(b block) bool {
			return slices.ContainsFunc(shellscan.Variables(b.text), func(v shellscan.Variable) bool { return v.Name == name })
		})
	}
	return c.Program == "=" && !slices.ContainsFunc(c.Sets, isRead)
}

// callsOf returns the calls in a block that does not run.
func callsOf(b block) []shellscan.Call {
	lines, _ := cutPrompts(b)
	return callsIn(textOf(lines))
}

// hasShapeOfCommand reports whether a subcommand, a flag or a path distinguishes a call from a sentence such as "find the member".
func hasShapeOfCommand(c shellscan.Call) bool {
	isFlagOrPath := func(arg string) bool { return strings.HasPrefix(arg, "-") || strings.Contains(arg, "/") }
	hasSubcommand := c.Subcommand != "" && (c.Action != shellscan.Other || strings.Contains(c.Subcommand, "-"))
	return hasSubcommand || c.Is(shellscan.Moves, shellscan.Removes, shellscan.ChangesOwner) || slices.ContainsFunc(c.Args[:min(2, len(c.Args))], isFlagOrPath)
}

// proposePrompt warns about a comment that looks like a command after a root prompt.
func (p *Page) proposePrompt(number int, text string) {
	comment, ok := strings.CutPrefix(text, "# ")
	if ok && isKnownCommand(comment) && hasShapeOfCommand(callsIn(comment)[0]) {
		p.propose(number, "comments do not run:", text, `if "# " is a prompt, put <!-- firedrill: prompt=# --> before the block`)
	}
}

func (p *Page) proposeForLines(lines []line) {
	for _, l := range lines {
		p.proposePrompt(l.number, l.text)
	}
	for _, c := range shellscan.Calls(textOf(lines)) {
		if c.Is(shellscan.OpensShell) && c.Container != "" {
			p.propose(lines[0].number+c.Line-1, "later lines do not run in the container shell opened by", c.Text,
				"use a separate exec for each command, or skip this line to run the commands on the host")
		}
	}
}

var followText = Flag{Name: "follow-text"}

// proposeDirections proposes --follow-text for each direction whose lines would run on different hosts than it specifies.
func (p *Page) proposeDirections(directions []direction, o Options) {
	for _, d := range directions {
		first := d.lines[slices.IndexFunc(d.lines, line.isCommand)].number
		elsewhere := slices.ContainsFunc(p.Steps, func(s Step) bool {
			return s.Line <= first && first < s.Line+strings.Count(s.Text, "\n") && !o.isSame(s.Shell.On, d.place)
		})
		switch {
		case !elsewhere:
		case d.first == 0:
			p.proposeFlag(d.words.Line, "the drill ignores text that says where to run commands:", d.words.Text,
				"add --follow-text, or put <!-- firedrill: on=HOST --> before each block", followText)
		default:
			remedy := fmt.Sprintf("put <!-- firedrill: lines=%d-%d on=%s --> before the block, or add --follow-text", d.first, d.first+len(d.lines)-1, d.place)
			p.proposeFlag(d.words.Line, "the drill ignores a comment that says where to run commands:", d.words.Text, remedy, followText)
		}
	}
}
