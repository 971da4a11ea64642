package main

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness"
)

// progress shows how a sweep goes, beside its result. On a terminal the last line shows how far
// the current drill is, until the next line replaces it.
type progress struct {
	*app
	live bool
}

func (a *app) progressOf() *progress {
	return &progress{app: a, live: terminal.Is(a.console.ProgressOut())}
}

// say shows a line that stays.
func (p *progress) say(line string) { p.replace(harness.Printable(line) + "\n") }

// replace replaces the last line.
func (p *progress) replace(text string) {
	if p.console.Quiet {
		return
	}
	if p.live {
		text = "\x1b[K" + text
	}
	p.console.Progress(text)
}

// stages are the first events of each stage of a drill, in order, and its name.
var stages = []harness.EventKind{harness.DrillEvent, harness.BackupEvent, harness.FaultEvent, harness.StepEvent, harness.TrialEvent}
var stageNames = []string{"starting", "taking backups", "struck", "recovering", "checking"}

// drill returns what shows the stage of one drill.
func (p *progress) drill() func(harness.Event) {
	at := -1
	return func(e harness.Event) {
		if stage := slices.Index(stages, e.Kind); p.live && stage > at {
			at = stage
			// The cursor goes back, so that the next line replaces this one.
			p.replace(fmt.Sprintf("  %s, %.0f s into the drill\r", stageNames[at], e.At.Seconds()))
		}
	}
}
