package page

import (
	"cmp"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
)

// Rule says what follows when a part fails.
type Rule string

// The rules.
const (
	MustPass     Rule = "must pass"
	MayFail      Rule = "may fail"
	Repeated     Rule = "is repeated, and may fail"
	RepeatedTest Rule = "is repeated, and must pass"
)

// RepeatTimeout is how long a part is repeated.
const RepeatTimeout = 90 * time.Second

// applyRules gives each part its rule, and each step its text.
func applyRules(steps []Step) {
	var changesBefore, changesLeft int
	for _, step := range steps {
		for _, part := range step.Parts {
			if part.purpose == command.Change {
				changesLeft++
			}
		}
	}
	for i, step := range steps {
		for n, part := range step.Parts {
			step.Parts[n].Rule = cmp.Or(part.Rule, ruleOf(part.purpose, changesBefore > 0, changesLeft > 0))
			if part.purpose == command.Change {
				changesBefore, changesLeft = changesBefore+1, changesLeft-1
			}
		}
		steps[i].Text, steps[i].Parts = join(step.Parts).Text, merge(step.Parts)
	}
}

func ruleOf(purpose command.Purpose, afterChange, beforeChange bool) Rule {
	switch {
	case purpose >= command.Guard:
		return MustPass
	case purpose == command.Look, !afterChange: // at first a page looks at the disaster
		return MayFail
	case purpose == command.HealthTest && beforeChange:
		return RepeatedTest
	}
	return Repeated
}

// merge joins the neighbours that must pass, and that the same user types.
func merge(parts []Part) (merged []Part) {
	isPlain := func(p Part) bool { return p.Rule == MustPass && p.Login == nil && !p.Defines }
	for len(parts) > 0 {
		n := 1
		for n < len(parts) && isPlain(parts[0]) && isPlain(parts[n]) && parts[n].AsSSHUser == parts[0].AsSSHUser {
			n++
		}
		merged, parts = append(merged, join(parts[:n])), parts[n:]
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

// Command returns the part's first line that is no comment.
func (p Part) Command() Excerpt {
	for i, text := range strings.Split(p.Text, "\n") {
		if isCommand(text) {
			return Excerpt{Line: p.Line + i, Text: strings.TrimSpace(text)}
		}
	}
	return Excerpt{Line: p.Line}
}
