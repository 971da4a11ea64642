package workstation

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/lack"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// lacks returns the lacks of a run that has ended. first is the shell that failed first, if one did.
func (r *runner) lacks(ctx context.Context, first *shell, all []*shell) (lacks []harness.Lack) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopLimit)
	defer cancel()
	seen := r.sightings.all()
	fatal := r.confirmed(ctx, r.causes(first, seen))
	for _, s := range all {
		if len(fatal) > 0 && s != first { // otherwise the runbook had failed already
			fatal = append(fatal, r.confirmed(ctx, r.causes(s, seen))...)
		}
	}
	for _, s := range fatal {
		if failure := r.procedure.Failure.Command; failure != nil && !strings.Contains(s.Lack.Place, ":") {
			s.Lack.Place = cmp.Or(failure.Place, s.Lack.Place)
		}
		s.Lack.Fatal = true
		lacks = s.addTo(lacks)
	}
	called := slices.DeleteFunc(slices.Clone(seen), func(s sighting) bool { return s.probe })
	for _, s := range r.confirmed(ctx, called) {
		locksOut := s.Lack.Kind == harness.LacksLogin && !first.failed()
		if locksOut || slices.ContainsFunc(seen, s.starves) {
			s.Lack.Fatal = true
		} else if len(fatal) == 0 && r.mayHaveNeeded(s, first) {
			s.Lack.Fatal, s.Lack.WentOn = true, true
		}
		lacks = s.addTo(lacks)
	}
	return lacks
}

// addTo adds a sighting's lack to a list that does not have it yet. Of several calls at one place, a fatal one counts.
func (s sighting) addTo(lacks []harness.Lack) []harness.Lack {
	at := slices.IndexFunc(lacks, func(l harness.Lack) bool {
		return l.Name == s.Lack.Name && (l.Host == s.Lack.Host || s.printed) && (l.Place == s.Lack.Place || s.Lack.Place == "" || s.probe)
	})
	if at < 0 {
		return append(lacks, s.Lack)
	}
	if s.Lack.Fatal && !lacks[at].Fatal {
		lacks[at] = s.Lack
	}
	return lacks
}

// causes returns the sightings because of which a shell has failed or hung.
func (r *runner) causes(s *shell, seen []sighting) []sighting {
	switch {
	case s.endedFor != nil:
		return s.endedFor
	case s.err != nil:
		return s.awaited(false)
	}
	r.mu.Lock()
	failed, before, changed := r.failed, r.beforeFailed, r.changed
	r.mu.Unlock()
	script := s.trace.recent
	var isCause func(sighting) bool
	switch {
	case !s.failed(): // a runbook may end quietly if nobody confirms
		isCause = func(one sighting) bool {
			return one.Lack.Kind == harness.LacksAnswer && (script.failedFor(one) || r.runbook.Kind == Playbook && !changed)
		}
	case failed.isTask() && r.procedure.Failure.Command != nil && r.procedure.Failure.Command.Task != "":
		seen = slices.Concat(seen, failed.silentlyMissed(), before.silentlyMissed())
		isCause = func(one sighting) bool { return failed.failedFor(one) || failed.onlyDecides() && before.failedFor(one) }
	case len(script) > 0:
		seen = slices.Concat(seen, failed.silentlyMissed())
		isCause = func(one sighting) bool { return script.failedFor(one) && !s.trace.inTrapAt(one.Lack.At) }
	default:
		isCause = func(one sighting) bool {
			gaveUp := one.probe && one.Lack.Kind != harness.LacksUnit // see files/firedrill_lacks.py
			return gaveUp || one.endsOutput(s.output().Stdout) || s.host == "" && failed.failedFor(one)
		}
	}
	return slices.DeleteFunc(slices.Clone(seen), func(one sighting) bool { return !isCause(one) })
}

// endsOutput reports whether the last error of a program is about a missing thing.
func (s sighting) endsOutput(output string) bool {
	for line := range strings.Lines(cmp.Or(ansibleError.FindString(output), words.LastLine(output))) {
		if l, _ := lack.In(line); l.Name == s.Lack.Name {
			return true
		}
	}
	return false
}

// failedFor reports whether a step has failed because something was missing.
func (r recorded) failedFor(s sighting) bool {
	if s.Lack.Kind == harness.LacksAnswer { // Ansible warns of it outside the task
		return r.onlyDecides()
	}
	output := r.record.Output.Stdout + r.record.Output.Stderr
	return s.Lack.Step != 0 && (s.Lack.Step == r.record.Number || r.isTask() && s.Lack.Place == r.record.Place) && s.explains(r.step.Command, output)
}

var decidingModule = lazyregexp.New(`(^|\.)(fail|assert|pause)$`)

// onlyDecides reports whether a task fails only by the results of others, or by an answer.
func (r recorded) onlyDecides() bool { return r.isTask() && decidingModule.MatchString(r.step.Command) }

var (
	probed = lazyregexp.New(`^(?:sudo )?(?:command -v|which|type) ([\w.-]+)[^;\n]*$`)
	// silencedPipe matches a single pipeline whose first program's errors are redirected.
	silencedPipe = lazyregexp.New(`^([\w./-]+) [^;|\n]*2>[^;|\n]*(?:\|[^;|\n]+)*\s*$`)
	lastProgram  = lazyregexp.New(`(?:^|[;\n]|&&|sh -c ['"])\s*([\w./-]+)(?: [^;\n'"]*)?['"]?\s*$`)
)

// silentlyMissed returns the program that a step may have missed without a message: in a probe, or in sh behind 2>/dev/null.
func (r recorded) silentlyMissed() []sighting {
	m := probed.FindStringSubmatch(r.step.Command)
	if m == nil && r.isTask() {
		m = silencedPipe.FindStringSubmatch(r.step.Command)
	}
	if m == nil && r.record.Output.ExitCode == exitNotFound {
		m = lastProgram.FindStringSubmatch(r.step.Command)
	}
	if m == nil {
		return nil
	}
	s := r.sighting()
	s.Lack.Kind, s.Lack.Name, s.Lack.At, s.probe = harness.LacksProgram, m[1], r.record.At, true
	return []sighting{s}
}
