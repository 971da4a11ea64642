package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// The values of Shell.On that are not names of hosts.
const (
	Workstation = "workstation"
	Each        = "each"
)

// Options holds the user's flags and a description of the cluster.
type Options struct {
	Sections   []string // empty means the whole runbook
	Set        map[string]string
	BareBlocks bool
	FollowText bool
	On         string
	Variables  []string // the names in --env

	SSHUser string
	Backup  string // the path of the backup that the disaster needs, or its placeholder; "": there is no such file
	Members []Member
	Host    func(name string) string // returns a host's canonical name, or "" if the cluster has no such host

	proposedSections int // how many leading Sections were proposed rather than passed by the user
}

// Member is the host of a member.
type Member struct {
	Name    string
	Address string   // the name or the address in its peer URL
	Paths   []string // the directories of its data and of its manifest
}

// Page is a parsed Markdown runbook: the steps that run with the user's flags, and the additional Flags that it needs.
type Page struct {
	Steps   []Step
	Omitted []Excerpt
	// Strays are the lines of Omitted that start with a change, and that no annotation or section excludes. They may be steps.
	Strays  []Excerpt
	Refusal error // why it cannot run without Flags

	Flags        []Flag
	Proposals    []Proposal // the reasons for Flags, and the problems that Flags do not fix
	Proposed     []Step     // the steps that would run with Flags
	LaterRefusal error      // why it could not run once Flags are added

	refusals []error // the errors from one call of parseOnce
}

// Step is a sequence of consecutive lines of a block that run in the same shell.
type Step struct {
	Line   int    // the line number at which Text starts
	Text   string // one line for each source line; ends in a newline
	Shell  Shell
	Parts  []Part // Text, split into parts
	AtHome bool   // its first prompt shows the directory ~

	NextStart int       // if the step's last change starts etcd, the index of the next step that does too; otherwise 0
	StandIns  []Excerpt // the commands that come from `run:` annotations
}

// Shell identifies a bash session on one or more machines.
type Shell struct {
	On    string // Workstation, Each, or hosts with commas between them
	Login int    // the sequence number of the login that opened it; 0 for the machine's initial shell
	User  string // the user of that login
}

// Part is a group of lines in a Step that run together, with the same Rule and user.
type Part struct {
	Line      int
	Text      string
	Rule      Rule
	Pause     time.Duration // how long to wait before running it
	AsSSHUser bool          // it runs as the ssh user, although the shell runs as root
	StartsJob bool          // it starts a background job with &
	Defines   bool          // it only defines a function
	Login     *Login        // the shell that it opens

	purpose shellscan.Purpose
}

// Login is a line that opens a shell.
type Login struct {
	Number  int // see Shell.Login
	Command shellscan.Login
}

// Excerpt is a piece of the runbook's text, with its line number.
type Excerpt struct {
	Line   int
	Text   string
	Reason string // why it does not run
}

// parseOnce parses a runbook with one set of flags. It collects errors that a flag may fix in p.refusals, and continues.
func parseOnce(name string, source []byte, o Options) (p Page, err error) {
	document, err := read(name, source)
	if err != nil {
		return Page{}, err
	}
	blocks, outside, err := inSections(name, document.blocks, document.headings, o.Sections)
	if err != nil {
		return Page{}, hint.ForOptions(err, "section")
	}
	for _, b := range outside {
		if !b.inline {
			p.omit(b.line, "outside the section", b.text)
		}
	}
	blocks = p.choose(blocks, o.BareBlocks)
	values := newValues(name, o.Set, blocks)
	var typed [][]line
	var directions []direction
	for _, b := range blocks {
		lines := p.commandsOf(values.replaceIn(b))
		values.fill(lines)
		for _, d := range directionsOf(b, lines, values.hostNames(o.Host)) {
			if o.FollowText {
				d.follow()
			} else {
				directions = append(directions, d)
			}
		}
		p.proposeForLines(lines)
		typed = append(typed, lines)
	}
	p.listStrays(document, o.Sections, blocks, typed)
	p.applyPauses(pausesIn(blocks, typed), o.FollowText)
	var logins []Excerpt
	if p.Steps, logins, err = typeAll(name, typed, o); err != nil {
		return Page{}, err
	}
	if len(p.Steps) == 0 {
		p.refusals = append(p.refusals, p.noCommands(name))
	}
	linkStarts(p.Steps)
	pauseBeforeMemberChanges(p.Steps)
	applyRules(p.Steps)
	p.omitWatchers()
	slices.SortStableFunc(p.Omitted, func(a, b Excerpt) int { return a.Line - b.Line })

	needs := newNeeds(&p, o, values, slices.Concat(typed...))
	needs.proposeValues()
	needs.proposeHosts(logins)
	p.proposeDirections(directions, o)
	needs.proposeOn()
	needs.warnOfMovedPrompts()
	needs.proposeVariables(outside)
	return p, nil
}

func (p *Page) omit(line int, reason, text string) {
	p.Omitted = append(p.Omitted, Excerpt{Line: line, Reason: reason, Text: words.FirstLine(strings.TrimSpace(text))})
}

func (p *Page) omitWatchers() {
	for _, step := range p.Steps {
		for _, part := range step.Parts {
			if part.Rule == LeftOut {
				p.omit(part.Command().Line, "the command only watches until Ctrl-C", part.Command().Text)
			}
		}
	}
}

// leaveOut omits a block that the user did not explicitly exclude, and adds a warning.
func (p *Page) leaveOut(b block, reason string) {
	p.omit(b.line, reason, firstLine(b))
	p.propose(b.line, "these blocks do not run:", firstLine(b), "start command blocks with ```bash; put <!-- firedrill: skip --> before other blocks")
}

func firstLine(b block) string { return words.FirstLine(strings.TrimSpace(cmp.Or(b.written, b.text))) }

// choose returns the blocks that contain commands, including those that an annotation skips.
func (p *Page) choose(blocks []block, runsBare bool) (chosen []block) {
	var bare []block // the blocks that --bare-blocks would run
	for _, b := range blocks {
		if b.isConsole() && b.marks.line() == 0 && !slices.ContainsFunc(slices.Collect(strings.Lines(b.text)), anyPrompt.MatchString) {
			b.language = "" // it may be commands or output
		}
		switch {
		case b.isShell(), b.marks.whole.skip:
			chosen = append(chosen, b)
		case b.inline:
			p.proposeInline(b)
		case b.language != "":
			p.leaveOut(b, "not a shell block ("+b.language+")")
		case !beginsWithCommand(b.text):
			p.leaveOut(b, "the block has no language and does not start with a command")
			for i, text := range slices.Collect(strings.Lines(b.text)) {
				p.proposePrompt(b.line+i, text)
			}
		case runsBare:
			chosen = append(chosen, b)
		default:
			bare = append(bare, b)
		}
	}
	p.proposeBare(bare, chosen)
	return chosen
}

// maxHints keeps an error on one screen.
const maxHints = 5

func (p *Page) noCommands(name string) error {
	err := fmt.Errorf("%s has no commands to run (%s skipped)", name, words.Count(len(p.Omitted), "block"))
	var remedies []string
	for _, proposal := range p.Proposals {
		if len(remedies) < maxHints && !slices.Contains(remedies, proposal.Remedy) {
			remedies = append(remedies, proposal.Remedy)
			err = hint.Add(err, "for line %d, %s", proposal.Line, proposal.Remedy)
		}
	}
	return hint.Default(err, "begin a block with ```bash, or put <!-- firedrill: on=workstation --> before a block without a language")
}
