package appcheck

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	// unsteadyAfter is how often a word must change by itself before the fault to count as a time or a counter.
	unsteadyAfter = 3
	// contextWords is how many words before a difference are quoted from a long output.
	contextWords = 5
)

// outputs compares the outputs of an application's check, word by word. It sees them whole and unmasked, unlike the evidence.
type outputs struct {
	accepted []acceptedPart
	changes  map[int]int // how often the word at each position has changed by itself before the fault
}

// acceptedPart is an entry of accept-changes.
type acceptedPart struct {
	written string
	pattern *lazyregexp.Regexp
}

func newOutputs(acceptChanges []string) outputs {
	o := outputs{changes: map[int]int{}}
	for _, written := range acceptChanges {
		written = singleSpaced(written)
		// A * covers as little as it can, and at the end the rest of its word.
		pattern := strings.ReplaceAll(regexp.QuoteMeta(written), `\*`, `\S*?`)
		if strings.HasSuffix(written, "*") {
			pattern += `\S*`
		}
		o.accepted = append(o.accepted, acceptedPart{written, lazyregexp.New(pattern)})
	}
	return o
}

func singleSpaced(text string) string { return strings.Join(strings.Fields(text), " ") }

// unmatched returns the first entry of accept-changes that an output does not contain, or "".
func (o outputs) unmatched(output string) string {
	for _, part := range o.accepted {
		if !part.pattern.MatchString(singleSpaced(output)) {
			return part.written
		}
	}
	return ""
}

// differences returns the positions of the words that differ, and that no entry of accept-changes covers.
func (o outputs) differences(from, to string) (positions []int) {
	covered := func(output string) []string {
		output = singleSpaced(output)
		for _, part := range o.accepted {
			output = part.pattern.ReplaceAllStringFunc(output, func(string) string { return part.written })
		}
		return strings.Fields(output)
	}
	was := covered(from)
	is := covered(to)
	for i := range max(len(was), len(is)) {
		if i >= min(len(was), len(is)) || was[i] != is[i] {
			positions = append(positions, i)
		}
	}
	return positions
}

// learn counts a change that nothing but time or traffic has caused.
func (o outputs) learn(from, to string) {
	for _, position := range o.differences(from, to) {
		o.changes[position]++
	}
}

// compare returns the kind of a change, or "" without one, and the position of the word that decides it.
func (o outputs) compare(from, to string) (kind harness.ApplicationChangeKind, position int) {
	all := o.differences(from, to)
	steady := slices.IndexFunc(all, func(position int) bool { return o.changes[position] < unsteadyAfter })
	switch {
	case steady >= 0:
		return harness.OutputChanged, all[steady]
	case len(all) > 0:
		return harness.OutputUnsteady, all[0]
	case singleSpaced(from) != singleSpaced(to):
		return harness.OutputAccepted, 0
	}
	return "", 0
}

// excerpt returns an output as one short line that has the word at a position.
func excerpt(output string, position int) string {
	all := strings.Fields(output)
	if position <= contextWords || len(singleSpaced(output)) <= maxOutput {
		return oneLine(output)
	}
	return oneLine("… " + strings.Join(all[min(position-contextWords, len(all)):], " "))
}

// changeOf compares a result with the one before the fault. It returns nil if the check has failed, or printed the same.
func (p *Probe) changeOf(r result) *harness.ApplicationChange {
	p.mu.Lock()
	defer p.mu.Unlock()
	kind, position := p.outputs.compare(p.baseline, r.output)
	if kind == "" || r.passes == 0 {
		return nil
	}
	return &harness.ApplicationChange{Kind: kind, From: excerpt(p.masked(p.baseline), position), To: excerpt(p.masked(r.output), position)}
}

// VerifyAcceptedChanges returns a problem if an entry of accept-changes is not part of the output before the fault.
func (p *Probe) VerifyAcceptedChanges() (problem string) {
	if entry := p.outputs.unmatched(p.baseline); entry != "" {
		return fmt.Sprintf("%q in accept-changes is not part of the output of its check, %q", entry, oneLine(p.masked(p.baseline)))
	}
	return ""
}
