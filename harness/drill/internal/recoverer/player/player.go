package player

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
)

// player plays one schedule.
type player struct {
	site   *site.Site
	events []harness.ScheduleEvent
	model  schedule.Model // the expected state before the current events
	health *health
	steps  int // recorded so far
}

// Hooks returns the hooks of a drill that plays a schedule. The schedule must be valid.
func Hooks(base *recoverer.Procedure, s harness.Schedule) recoverer.Hooks {
	p := &player{site: base.Site, events: s.Events, model: schedule.NewModel(s.Members), health: newHealth()}
	p.site.Hosts.Listeners = append(p.site.Hosts.Listeners, p.health.note)
	hooks := base.Hooks()
	hooks.AwaitStrike = p.placeLeader
	hooks.Recover = p.play
	hooks.Close = p.recordCrashes
	return hooks
}

// recordCrashes completes the schedule's record after the post-recovery tests, because a bug may appear only when they restart
// etcd.
func (p *player) recordCrashes() error {
	if played := p.site.Recorder.Evidence().Schedule; played != nil {
		record := *played
		record.Crashes = p.health.unexplained()
		p.site.Recorder.SetSchedule(record)
	}
	return nil
}

// placeLeader makes the first host the leader, so that a replay's faults affect members in the same roles.
func (p *player) placeLeader(ctx context.Context, ready func(context.Context) error) error {
	hosts := p.site.Hosts
	err := wait.Within(ctx, p.site.Limit(stallTimeout), func(ctx context.Context) error {
		return hosts.Client().AwaitLeader(ctx, hosts.Present(), p.site.Cluster.Initial[0])
	})
	if err != nil {
		return err
	}
	return ready(ctx)
}

// An event may end with one of these errors because of etcd. Any other error is the harness's.
type (
	// missedError says why an event had no effect, or was cut short. The schedule goes on.
	missedError struct{ why error }
	// stalledError says why the cluster did not reach the state of the model. The later events are not played.
	stalledError struct{ why error }
)

func (e missedError) Error() string  { return e.why.Error() }
func (e stalledError) Error() string { return e.why.Error() }
func (e stalledError) Unwrap() error { return e.why }

// outcome is the end of one event.
type outcome struct {
	event        harness.ScheduleEvent
	began, ended time.Duration
	err          error
}

func (o outcome) stalled() bool { return errors.As(o.err, new(stalledError)) }
func (o outcome) broke() bool {
	return o.err != nil && !o.stalled() && !errors.As(o.err, new(missedError))
}

// play plays the events until one stalls, repairs everything, and records how it went.
func (p *player) play(ctx context.Context) error {
	record := harness.ScheduleRecord{Planned: len(p.events), Aged: p.site.Recorder.Evidence().Aged}
	var again []harness.ScheduleEvent
	for rest := p.events; len(rest) > 0 && record.Unfinished == ""; {
		if err := p.checkSound(ctx, rest[0]); err != nil {
			record.Unfinished = fmt.Sprintf("the schedule ended before event %d (%s): %v", len(record.Played)+1, rest[0], err)
			break
		}
		together := 1
		if len(rest) > 1 && rest[1].Meanwhile {
			together = 2
		}
		outcomes, err := p.playTogether(ctx, rest[:together]...)
		if err != nil {
			return err
		}
		for _, o := range outcomes {
			record.Played = append(record.Played, played(o, outcomes[0]))
			if o.stalled() {
				record.Unfinished = fmt.Sprintf("the schedule ended at event %d (%s): %v", len(record.Played), o.event, o.err)
			}
			if o.stalled() && o.event.Kind == schedule.ChangePeerURL { // it may have left the second URL
				again = append(again, o.event)
			}
		}
		rest = rest[together:]
	}
	ending, err := p.repairAll(ctx, again)
	if err != nil {
		return err
	}
	record.Unfinished = cmp.Or(record.Unfinished, ending.Failed, ending.Refused)
	p.site.Recorder.SetSchedule(record)
	p.site.Recorder.SetOutcome(ending, harness.InterruptionRecord{})
	p.site.Recorder.Mark(harness.ProcedureEnded)
	return nil
}

// checkSound returns an error if an etcd keeps exiting, or if the next event would delete the data of a member that should
// serve and does not. The checks could not see its failure then.
func (p *player) checkSound(ctx context.Context, next harness.ScheduleEvent) error {
	if !p.model.WipesServingMember(next) {
		return p.health.crashLoop()
	}
	return p.await(ctx, next.Host+" serves", func(ctx context.Context) error { return p.serves(ctx, next.Host) })
}

// played returns the record of an outcome. first is the first of those that were played together.
func played(o, first outcome) harness.PlayedEvent {
	e := harness.PlayedEvent{Event: o.event.String(), Kind: o.event.Kind, Stalled: o.stalled()}
	if o.err != nil {
		e.Missed = o.err.Error()
	} else {
		e.Overlapped = o.event.Meanwhile && o.began < first.ended
	}
	return e
}

// playTogether plays one event, or an operation and an overlapping fault. It records each as a step.
func (p *player) playTogether(ctx context.Context, events ...harness.ScheduleEvent) ([]outcome, error) {
	if err := wait.For(ctx, events[0].After); err != nil {
		return nil, err
	}
	underWay := make(chan struct{})
	signal := sync.OnceFunc(func() { close(underWay) })
	outcomes := crew.Map(events, func(e harness.ScheduleEvent) outcome {
		if e.Meanwhile {
			<-underWay
		}
		defer signal()
		return p.playOne(ctx, e, signal)
	})
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	for _, o := range outcomes {
		if err := p.addStep(o); err != nil {
			return nil, err
		}
		if o.broke() {
			return nil, fmt.Errorf("%s: %w", o.event, o.err)
		}
		if o.stalled() {
			p.model = p.model.AfterStalled(o.event)
		} else {
			p.model = p.model.After(o.event)
		}
	}
	last := events[len(events)-1]
	if k, isFault := p.model.Fault(last); !isFault || !schedule.Lasts(last, k) { // after a lasting fault, the next event is allowed to overlap the election
		p.awaitService(ctx)
	}
	return outcomes, ctx.Err()
}

func (p *player) playOne(ctx context.Context, e harness.ScheduleEvent, underWay func()) outcome {
	o := outcome{event: e}
	if e.Meanwhile {
		if o.err = wait.For(ctx, e.After); o.err != nil {
			return o
		}
		defer p.health.disturb()()
	}
	o.began = p.site.Recorder.Now()
	if k, isFault := p.model.Fault(e); isFault {
		o.err = p.strike(ctx, e, k)
	} else {
		p.site.Recorder.Say(harness.StepEvent, e.Host, "%s", e.Kind)
		o.err = p.operate(ctx, e, underWay)
	}
	o.ended = p.site.Recorder.Now()
	return o
}

func (p *player) addStep(o outcome) error {
	p.steps++
	step := harness.StepRecord{
		Number: p.steps, Name: o.event.Kind, Kind: harness.StepOperation, Host: o.event.Host, Command: o.event.String(),
		Attempts: 1, At: o.began, Took: o.ended - o.began,
	}
	if o.err != nil {
		step.Output = harness.Output{Stderr: o.err.Error() + "\n", ExitCode: 1}
		p.site.Recorder.Say(harness.StepEvent, o.event.Host, "%s did not complete: %v", o.event.Kind, o.err)
	}
	step.Outcome = derived.Outcome(step)
	return p.site.Recorder.AddStep(step)
}
