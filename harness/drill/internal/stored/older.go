package stored

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/derived"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

// Upgrade adds the fields that evidence of older versions lacks. Those versions recorded the same facts as free text, and
// only this file may depend on its wording.
func Upgrade(ev *harness.Evidence) {
	if len(ev.Steps) > 0 && ev.Steps[0].Kind == "" {
		ev.Steps = slices.Clone(ev.Steps) // another copy of the evidence may share them
		for i := range ev.Steps {
			upgradeStep(&ev.Steps[i])
		}
	}
	if ev.Calls == nil {
		ev.Calls, ev.FailureCalls = derived.Calls(ev)
	}
	if ev.Down == nil {
		ev.Down = olderDown(ev)
	}
}

// olderOutcomes maps the first line of an Ansible task's output to its outcome.
var olderOutcomes = map[string]harness.StepOutcome{
	"changed":             harness.StepSucceeded,
	"ok":                  harness.StepUnchanged,
	"skipped":             harness.StepSkipped,
	"failed":              harness.StepFailed,
	"unreachable":         harness.StepFailed,
	"failed, and ignored": harness.StepIgnored,
}

func upgradeStep(s *harness.StepRecord) {
	s.Kind = olderKind(*s)
	s.Outcome = derived.Outcome(*s)
	first, rest, _ := strings.Cut(s.Output.Stdout, "\n")
	if outcome := olderOutcomes[first]; outcome != "" && s.Kind == harness.StepTask {
		s.Outcome = outcome
		s.Output.Stdout = strings.TrimSuffix(rest, "non-zero return code\n")
	}
}

func olderKind(s harness.StepRecord) harness.StepKind {
	file := location.Parse(s.Place).Innermost().File
	switch {
	case s.By == "" && (s.Name == "run "+path.Base(s.Command) || s.Command == "firedrill shell"):
		return harness.StepRunbook
	case s.By == "":
		return harness.StepDocumented
	case strings.HasPrefix(s.Name, "the block at "):
		return harness.StepBlock
	case path.Ext(file) == ".yml", path.Ext(file) == ".yaml":
		return harness.StepTask
	case s.Place == "" && strings.HasPrefix(s.Command, "firedrill "):
		return harness.StepOperation
	}
	return harness.StepCommand
}

func olderDown(ev *harness.Evidence) (down []harness.DownMember) {
	for _, view := range ev.After {
		if strings.HasPrefix(view.Error, "etcd there") && !derived.RunsAgain(ev, view.Host) {
			down = append(down, derived.Down(ev, view.Host))
		}
	}
	return down
}
