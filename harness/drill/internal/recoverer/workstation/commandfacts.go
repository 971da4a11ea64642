package workstation

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// commandFacts is what follows from the text of a command. A loop repeats a text, and parsing it costs more than its event.
type commandFacts struct {
	runs       bool // see shellscan.Runs
	changes    bool // see command.Changes
	onlyPrints bool // see traced.OnlyPrints
	isQuick    bool // it only prints, tests or computes
}

// maxFacts limits the texts whose facts are kept, because eval can make any number of them.
const maxFacts = 10_000

func (t *trace) factsOf(text string) commandFacts {
	facts, known := t.facts[text]
	if known {
		return facts
	}

	facts = commandFacts{
		runs:       shellscan.Runs(text),
		changes:    command.Changes(realstep.Step{Kind: realstep.Line, Command: text}.Call("")),
		onlyPrints: traced.OnlyPrints(text),
	}
	if t.reply != nil {
		facts.isQuick = !facts.runs || (!facts.changes && !traced.Works(harness.TracedCommand{Text: text}) && !traced.Sleeps(text))
	}
	if t.facts == nil || len(t.facts) == maxFacts {
		t.facts = map[string]commandFacts{}
	}
	t.facts[text] = facts
	return facts
}

// awaitedRuns is how often a quick command waits for the drill at one place. Package effects inspects the host after as many runs.
const awaitedRuns = 10

// replyTo returns the line that lets a command begin. With "n" and the time at which the event's trap began, files/trace.bash
// does not wait before the command's next runs. That time identifies the event, because another process of the script, such as the
// other end of a pipeline, may read the line.
func (t *trace) replyTo(e event, times string) string {
	stamps := strings.Fields(times) // see traceMeter.addEvent
	if len(stamps) < 2 || e.function || !t.factsOf(e.text).isQuick {
		return "\n"
	}
	if t.awaited == nil {
		t.awaited = map[string]int{}
	}
	t.awaited[e.place+" "+e.text]++
	if t.awaited[e.place+" "+e.text] <= awaitedRuns {
		return "\n"
	}
	return "n" + stamps[len(stamps)-2] + "\n"
}
