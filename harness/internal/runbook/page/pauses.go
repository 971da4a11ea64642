package page

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	usualPause = 20 * time.Second // used if the text gives no duration; the kubelet's fileCheckFrequency
	maxPause   = time.Minute
	// memberPause is longer than the 5 s for which etcd refuses to change its members after one has connected.
	memberPause = 6 * time.Second
)

var (
	saysWait = lazyregexp.New(`(?im)(?:^|[#.,(*]|then|and|now) *(wait\b[^.\n)]*)`)
	duration = lazyregexp.New(`(\d{1,4}) ?(s|sec|second|min|minute)s?\b`)
)

// pause is a comment or a sentence that tells the operator to wait, without a command that does the waiting.
type pause struct {
	words  Excerpt
	before *line
}

func (p pause) length() time.Duration {
	m := duration.FindStringSubmatch(p.words.Text)
	if m == nil {
		return usualPause
	}
	n, _ := strconv.Atoi(m[1])
	if strings.HasPrefix(m[2], "min") {
		n *= 60
	}
	return min(time.Duration(n)*time.Second, maxPause)
}

// pauseReader finds the pauses between the commands of a runbook.
type pauseReader struct {
	found []pause
	last  int     // the line of the last command
	words Excerpt // the pending instruction to wait, if any
}

func pausesIn(blocks []block, lines [][]line) []pause {
	var r pauseReader
	for i, b := range blocks {
		r.read(b, lines[i])
	}
	return r.found
}

func (r *pauseReader) read(b block, lines []line) {
	texts := slices.Clone(b.leadIn)
	slices.Reverse(texts)
	for _, l := range lines {
		if l.comment != "" && !l.mark.skip {
			texts = append(texts, Excerpt{Line: l.number, Text: l.comment})
		}
	}
	for _, e := range entriesOf(lines) {
		for ; len(texts) > 0 && texts[0].Line < e.first.number; texts = texts[1:] {
			r.note(texts[0])
		}
		switch purpose := shellscan.PurposeOf(e.calls); {
		case slices.ContainsFunc(e.calls, waits), purpose == shellscan.HealthTest:
			r.words = Excerpt{}
		case r.words.Line != 0 && purpose >= shellscan.Guard:
			r.found = append(r.found, pause{r.words, &lines[e.first.number-b.line]})
			r.words = Excerpt{}
		}
		r.last = e.first.number
	}
	for _, text := range texts {
		r.note(text)
	}
}

func waits(c shellscan.Call) bool {
	return c.Is(shellscan.Sleeps) || c.Polls || c.Program == "wait" || c.Subcommand == "wait" || (c.Subcommand == "rollout" && slices.Contains(c.Args, "status"))
}

func (r *pauseReader) note(text Excerpt) {
	if m := saysWait.FindStringSubmatch(text.Text); m != nil && r.last != 0 && text.Line > r.last {
		r.words = Excerpt{Line: text.Line, Text: m[1]}
	}
}

// applyPauses sets the pause of each affected line if follow is true. Otherwise it proposes --follow-text.
func (p *Page) applyPauses(pauses []pause, follow bool) {
	for _, one := range pauses {
		if follow {
			one.before.pause = one.length()
		} else {
			p.proposeFlag(one.words.Line, "the drill ignores the instruction to wait:", one.words.Text,
				"add --follow-text, or a command that waits", followText)
		}
	}
}

func changesMembers(c shellscan.Call) bool {
	return c.Is(shellscan.AddsMember, shellscan.RemovesMember, shellscan.ChangesMember)
}

// pauseBeforeMemberChanges inserts a pause before the first membership change after a step that starts etcd. An operator would
// take that long to type the command, which gives the member time to connect.
func pauseBeforeMemberChanges(steps []Step) {
	started := false
	for _, step := range steps {
		for n, part := range step.Parts {
			if started && slices.ContainsFunc(shellscan.Calls(part.Text), changesMembers) {
				step.Parts[n].Pause = max(part.Pause, memberPause)
				started = false
			}
		}
		started = started || startsEtcd(step.lastChange())
	}
}
