package recoverer

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Hooks are the functions through which a drill runs a recovery. None is nil. An error means that firedrill itself failed; a
// failed recovery is recorded in the evidence instead.
type Hooks struct {
	// These are called in order, with two exceptions: AwaitStrike is skipped if the fault is injected during cluster creation,
	// and a game day may be closed before the fault.

	// AwaitStrike returns when the fault can be injected. ready waits for the time chosen by the scenario or the seed.
	AwaitStrike func(ctx context.Context, ready func(context.Context) error) error
	// Strike calls inject to inject the fault, unless the game day has already ended.
	Strike    func(ctx context.Context, inject func(context.Context) error) error
	Prepare   func(context.Context) error // provides what the recovery needs, before its clock starts
	Recover   func(context.Context) error // returns when the recovery has ended
	Settle    func(context.Context)       // waits for the jobs that the recovery left running
	Collected func()                      // the members' views are in the evidence
	Close     func() error                // ends everything that is left; may be called at any time, and twice

	// These report what the drill sees. A game day shows it to people.

	Answered   func(harness.Operation)                                // a request of a client has ended
	Serves     func(at time.Duration, serving bool)                   // the service is lost, or is back
	Holds      func(host string, revision int64, asked time.Duration) // a member has reached this revision
	Unmeasured func()                                                 // the clients have stopped
	Judged     func(*reports.Report)                                  // the drill is over; nil: without a verdict
}

// Hooks returns the hooks of a documented procedure, which only runs its steps. Other recoveries replace some of them.
func (p *Procedure) Hooks() Hooks {
	call := func(ctx context.Context, do func(context.Context) error) error { return do(ctx) }
	return Hooks{
		AwaitStrike: call,
		Strike:      call,
		Prepare:     func(context.Context) error { return nil },
		Recover:     p.Recover,
		Settle:      func(context.Context) {},
		Collected:   func() {},
		Close:       func() error { return nil },
		Answered:    func(harness.Operation) {},
		Serves:      func(time.Duration, bool) {},
		Holds:       func(string, int64, time.Duration) {},
		Unmeasured:  func() {},
		Judged:      func(*reports.Report) {},
	}
}
