package page

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// Rule says what happens when a Part fails.
type Rule string

// The rules.
const (
	MustPass     Rule = "must pass"
	MayFail      Rule = "may fail"
	Repeated     Rule = "is retried, and may fail"
	RepeatedTest Rule = "is retried, and must pass"
	LeftOut      Rule = "is skipped, because it only watches until Ctrl-C"
)

// RepeatTimeout is how long a failing part is retried.
const RepeatTimeout = 90 * time.Second

// applyRules gives each part its rule, and each step its text.
func applyRules(steps []Step) {
	isChange := func(p Part) bool { return p.purpose == shellscan.Change }
	lastChanging, afterChange := -1, false
	for i, step := range steps {
		if slices.ContainsFunc(step.Parts, isChange) {
			lastChanging = i
		}
	}
	for i, step := range steps {
		for n, part := range step.Parts {
			guards := slices.ContainsFunc(step.Parts[n+1:], isChange) || (afterChange && i < lastChanging)
			step.Parts[n].Rule = cmp.Or(part.Rule, ruleOf(part.purpose, afterChange, guards))
			afterChange = afterChange || isChange(part)
		}
		steps[i].Text = join(step.Parts).Text
		steps[i].Parts = merge(step.Parts)
	}
}

// linkStarts sets NextStart to link each step that starts etcd to the next such step. It does not link them if the first ends
// with a test, or if a step in between changes something on a machine other than the second step's.
func linkStarts(steps []Step) {
	next := 0
	for i, step := range slices.Backward(steps) {
		switch change := step.lastChange(); {
		case step.Shell.On != Workstation && startsEtcd(change):
			if !step.endsWithTest() {
				steps[i].NextStart = next
			}
			next = i
		case change != "" && step.Shell.On != steps[next].Shell.On:
			next = 0
		}
	}
}

// endsWithTest reports whether the step's last change is followed by a check that must pass before the operator continues.
func (s Step) endsWithTest() bool {
	for _, part := range slices.Backward(s.Parts) {
		if part.purpose == shellscan.Change {
			break
		}
		if isTest := part.purpose == shellscan.HealthTest || part.purpose == shellscan.Guard; part.Rule == MustPass || (isTest && part.Rule == "") {
			return true
		}
	}
	return false
}

func (s Step) lastChange() string {
	for _, part := range slices.Backward(s.Parts) {
		if part.purpose == shellscan.Change {
			return part.Text
		}
	}
	return ""
}

func startsEtcd(text string) bool {
	return slices.ContainsFunc(shellscan.Calls(text), shellscan.Call.StartsEtcd)
}

func ruleOf(purpose shellscan.Purpose, afterChange, guards bool) Rule {
	switch {
	case purpose >= shellscan.Guard:
		return MustPass
	case purpose == shellscan.HealthTest && guards:
		return RepeatedTest
	case purpose == shellscan.Display, !afterChange: // before the first change, queries inspect the broken cluster and are expected to fail
		return MayFail
	}
	return Repeated
}

// merge joins adjacent parts that must pass and run as the same user.
func merge(parts []Part) (merged []Part) {
	isPlain := func(p Part) bool { return p.Rule == MustPass && p.Login == nil && !p.Defines && !p.StartsJob }
	for len(parts) > 0 {
		n := 1
		for n < len(parts) && isPlain(parts[0]) && isPlain(parts[n]) && parts[n].Pause == 0 && parts[n].AsSSHUser == parts[0].AsSSHUser {
			n++
		}
		merged = append(merged, join(parts[:n]))
		parts = parts[n:]
	}
	return merged
}

func join(parts []Part) Part {
	var text strings.Builder
	for _, p := range parts {
		text.WriteString(p.Text)
	}
	joined := parts[0]
	joined.Text = text.String()
	return joined
}

// Command returns the part's first line that is not blank or a comment.
func (p Part) Command() Excerpt {
	for i, text := range strings.Split(p.Text, "\n") {
		if isCommand(text) {
			return Excerpt{Line: p.Line + i, Text: strings.TrimSpace(text)}
		}
	}
	return Excerpt{Line: p.Line}
}
