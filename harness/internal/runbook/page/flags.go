package page

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// FillIn is the placeholder in a proposed flag for a value that the user must supply.
const FillIn = "FILL_IN"

// Flag is a flag of `firedrill run`.
type Flag struct {
	Name  string // without dashes
	Key   string // the NAME in NAME=VALUE
	Value string
}

// Argument returns the word after the flag, or "" if it is a switch.
func (f Flag) Argument() string {
	if f.Key == "" {
		return f.Value
	}
	return strings.ReplaceAll(f.Key, "=", `\=`) + "=" + f.Value
}

func (f Flag) String() string {
	if f.Argument() == "" {
		return "--" + f.Name
	}
	return "--" + f.Name + " " + words.Quote(f.Argument())
}

// flagOrder is the order in which flags are proposed. Each flag can affect whether the later ones are needed.
var flagOrder = []string{"bare-blocks", "set", "follow-text", "on", "section", "env"}

// with returns the options after one more flag.
func (o Options) with(f Flag) Options {
	switch f.Name {
	case "bare-blocks":
		o.BareBlocks = true
	case "set":
		set := map[string]string{f.Key: f.Value}
		maps.Copy(set, o.Set)
		o.Set = set
	case "follow-text":
		o.FollowText = true
	case "on":
		o.On = f.Value
	case "section":
		o.Sections = slices.Insert(slices.Clone(o.Sections), o.proposedSections, f.Value)
		o.proposedSections++
	case "env":
		o.Variables = append(slices.Clip(o.Variables), f.Key)
	}
	return o
}

// maxReadings limits how often Parse reparses a runbook.
const maxReadings = 12

// Parse parses a Markdown runbook. To find all flags that the runbook needs, it parses it repeatedly with the flags proposed so
// far, until there are no new ones. name is used in errors.
//
// If the runbook cannot run, but additional flags would fix that, Parse sets Page.Refusal instead of returning an error.
func Parse(name string, source []byte, o Options) (Page, error) {
	for _, key := range slices.Sorted(maps.Keys(o.Set)) {
		if strings.ContainsAny(key+o.Set[key], "\r\n") {
			return Page{}, hint.ForOptions(fmt.Errorf("--set %s: the value must be a single line", words.Quote(key)), "set")
		}
	}
	o.Host = acceptingFillIn(o.Host)
	p, err := parseOnce(name, source, o)
	if err != nil {
		return Page{}, err
	}
	last, refusals := p, p.refusals
	var mended []Proposal
	for range maxReadings {
		next := last.nextProposals(p.Flags)
		if len(next) == 0 {
			break
		}
		for _, proposal := range next {
			if !isAmong(proposal.Flag, p.Flags) {
				p.Flags = append(p.Flags, proposal.Flag)
				o = o.with(proposal.Flag)
			}
		}
		mended = append(mended, next...)
		further, err := parseOnce(name, source, o)
		if err != nil {
			further = Page{refusals: []error{err}}
		}
		last = further
		refusals = append(slices.Clip(refusals), further.refusals...)
	}
	p.Proposals = slices.Concat(mended, last.Proposals)
	p.Proposed = last.Steps
	switch {
	case p.refusals == nil:
		p.LaterRefusal = refusalOf(last.refusals, nil)
	case last.refusals == nil:
		p.Refusal = flagsError{refusalOf(refusals, p.Flags)}
	default:
		return Page{}, refusalOf(refusals, p.Flags)
	}
	return p, nil
}

// acceptingFillIn wraps an Options.Host function so that it also accepts any name that contains FillIn.
func acceptingFillIn(host func(string) string) func(string) string {
	return func(name string) string {
		if strings.Contains(name, FillIn) {
			return name
		}
		return host(name)
	}
}

// nextProposals returns the proposals for the first flag in flagOrder that has new ones.
func (p *Page) nextProposals(taken []Flag) (next []Proposal) {
	for _, name := range flagOrder {
		for _, proposal := range p.Proposals {
			if proposal.Flag.Name == name && !isAmong(proposal.Flag, taken) {
				next = append(next, proposal)
			}
		}
		if next != nil {
			break
		}
	}
	return next
}

// isAmong reports whether one of the flags is the same, or sets the same key.
func isAmong(f Flag, flags []Flag) bool {
	return slices.ContainsFunc(flags, func(other Flag) bool {
		return other == f || (f.Key != "" && other.Name == f.Name && other.Key == f.Key)
	})
}

// flagsError is an error that the proposed flags would fix.
type flagsError struct{ error }

// NeedsFlags tells the command line that a dry run can go on.
func (flagsError) NeedsFlags() {}

func (e flagsError) Unwrap() error { return e.error }

// refusalOf returns one error with all problems, hints and flags, or nil if there is no problem.
func refusalOf(refusals []error, flags []Flag) error {
	if refusals == nil {
		return nil
	}
	var problems, hints, typed []string
	for _, err := range refusals {
		problem, advice := hint.Cut(err.Error())
		if !slices.Contains(problems, problem) {
			problems = append(problems, problem)
		}
		if advice != "" && !slices.Contains(hints, advice) {
			hints = append(hints, advice)
		}
	}
	err := errors.New(strings.Join(problems, "; "))
	for _, advice := range hints {
		err = hint.Add(err, "%s", advice)
	}
	for _, f := range flags {
		typed = append(typed, f.String())
	}
	if typed != nil {
		err = hint.Add(err, "add %s", strings.Join(typed, " "))
	}
	return err
}
