package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// everyStep is the value of --interrupt that tries each interruption in a drill of its own.
const everyStep = "every-step"

// longStep is how long a step takes at least that is also interrupted in its middle.
const longStep = 100 * time.Millisecond

func interruptFlag(c *cobra.Command, at *string) {
	c.Flags().StringVar(at, "interrupt", "", "stop the recovery once after a `step`, as 7, in the middle of it, as 7:600ms, or with a power failure, as 7:power, and start it again; "+everyStep+" tries all")
	usage.Complete(c, "interrupt", everyStep)
}

// interrupted works --interrupt into the jobs, unless it is for every step.
func (o order) interrupted(jobs []job) error {
	switch {
	case o.interrupt == "":
		return nil
	case o.interrupt == everyStep && (o.repeat > 1 || o.shard.of > 0 || o.options.Keep):
		return hint.Add(errors.New("--interrupt every-step does not go with --repeat, --shard or --keep"), "--interrupt STEP does")
	case o.interrupt == everyStep:
		return nil
	}
	at, err := harness.ParseInterruption(o.interrupt)
	if err != nil {
		return hint.Add(fmt.Errorf("--interrupt: %w", err), "give the number of a step, as in 7, 7:power, 7:600ms or 7:600ms:power, or every-step")
	}
	for i := range jobs {
		jobs[i] = jobs[i].interrupted(at)
	}
	return nil
}

func (j job) interrupted(at harness.Interruption) job {
	j.options.Interrupt = at
	return j
}

// interruptEach returns a drill for each interruption of the recoveries that these drills held without one.
func (a *app) interruptEach(jobs []job, outcomes []render.Outcome) (each []job) {
	for i, o := range outcomes {
		if o.Err != nil || o.Report.Verdict != harness.Held {
			a.console.Say("%s is not interrupted, because it does not hold without that", o.Scenario)
			continue
		}
		if o.Report.Procedure.Outcome == "refused" {
			a.console.Say("%s is not interrupted, because its procedure refuses before it changes anything", o.Scenario)
			continue
		}
		for _, at := range interruptions(o.Report) {
			j := jobs[i].interrupted(at)
			if err := a.validate(j.scenario, j.options); err == nil { // no other action than a command on a host has a middle
				each = append(each, j)
			}
		}
	}
	return batched(each)
}

// unseen returns the drills again whose outcome was not seen. A step that may have ended before it could be stopped is
// stopped sooner.
func unseen(jobs []job, outcomes []render.Outcome) (again []job) {
	for i, o := range outcomes {
		if was := o.Report.Interruption; was == nil || was.Outcome != reports.NotSeen {
			continue
		}
		j := jobs[i]
		j.options.Interrupt.After = (j.options.Interrupt.After / 4).Round(time.Millisecond)
		again = append(again, j)
	}
	return batched(again)
}

// batched makes one batch of the jobs.
func batched(each []job) []job {
	batch := harness.Batch{ID: fmt.Sprintf("%08x", rand.Uint32()), Repeat: 1}
	for _, j := range each {
		batch.Scenarios = append(batch.Scenarios, j.scenario.Name)
	}
	for i := range each {
		place := batch
		place.Drill = i + 1
		each[i].options.Batch = &place
	}
	return each
}

// foreseen returns the drills of every-step that are known before the first: none of a runbook, and none in the middle of a
// step.
func foreseen(jobs []job) (each []job) {
	for _, j := range jobs {
		sc := j.scenario.WithMembers(j.options.Members)
		if sc.Recover == nil {
			continue
		}
		steps, err := sc.Recover.Steps(sc.Given.Hosts())
		if err != nil {
			continue // refuse says so
		}
		for n, step := range steps {
			if _, own := step.Do.(harness.Executable); own {
				continue
			}
			each = append(each, j.interrupted(harness.Interruption{Step: n + 1}))
			if !step.On.IsZero() {
				each = append(each, j.interrupted(harness.Interruption{Step: n + 1, Power: true}))
			}
		}
	}
	return each
}

// interruptions lists those of a recovery that was completed: after each step and, if it was long, in its middle; each
// without and with a power failure. The commands of a runbook are counted as the drill does: those that only look do not
// count, and one that is repeated counts once.
func interruptions(r reports.Report) (all []harness.Interruption) {
	byHand := slices.ContainsFunc(r.Steps, func(s reports.Step) bool { return s.By != "" })
	var last reports.Step
	number := 0
	for _, s := range r.Steps {
		if byHand {
			if s.By == "" || s.Looks || s.Name == last.Name && s.Host == last.Host {
				continue
			}
			number++
		} else if number = s.Number; number == last.Number {
			continue // on another host
		}
		last = s
		long := took(r.Steps, s)
		for _, power := range []bool{false, true} {
			if power && s.Host == "" {
				continue
			}
			all = append(all, harness.Interruption{Step: number, Power: power})
			if long >= longStep && s.Attempts == 1 {
				all = append(all, harness.Interruption{Step: number, Power: power, After: (long / 2).Round(10 * time.Millisecond)})
			}
		}
	}
	return all
}

// took is how long a step took on all its hosts.
func took(steps []reports.Step, one reports.Step) time.Duration {
	var end int64
	for _, s := range steps {
		if s.Number == one.Number {
			end = max(end, s.At+s.Took)
		}
	}
	return time.Duration(end-one.At) * time.Millisecond
}

func reportsOf(outcomes []render.Outcome) (all []reports.Report) {
	for _, o := range outcomes {
		if o.Err == nil {
			all = append(all, o.Report)
		}
	}
	return all
}
