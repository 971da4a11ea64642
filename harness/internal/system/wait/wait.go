package wait

import (
	"context"
	"fmt"
	"time"
)

// Often is the polling interval for conditions that query etcd or an agent. Each query costs more than this wait.
const Often = 50 * time.Millisecond

// Until polls a condition until it holds. If ctx is done first, the error names the condition and the last observation.
func Until(ctx context.Context, every time.Duration, what string, look func(context.Context) (ok bool, seen string)) error {
	return UntilOr(ctx, every, what, func(ctx context.Context) (bool, string, error) {
		ok, seen := look(ctx)
		return ok, seen, nil
	})
}

// UntilOr is Until for a condition that may become impossible: an error of look ends the wait,
// and is returned as it is.
func UntilOr(ctx context.Context, every time.Duration, what string, look func(context.Context) (ok bool, seen string, err error)) error {
	tick := time.NewTicker(every)
	defer tick.Stop()
	last := "nothing"
	for {
		ok, seen, err := look(ctx)
		if ok || (err != nil && ctx.Err() == nil) {
			return err
		}
		if ctx.Err() == nil || last == "nothing" {
			last = seen
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait until %s: %w; last seen: %s", what, context.Cause(ctx), last)
		case <-tick.C:
		}
	}
}

// Within calls do with a timeout, or without one if limit is 0. Errors from waits that time out inside do then name the limit.
func Within(ctx context.Context, limit time.Duration, do func(context.Context) error) error {
	if limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, limit, fmt.Errorf("the time limit of %v expired: %w", limit, context.DeadlineExceeded))
		defer cancel()
	}
	return do(ctx)
}

// Repeat calls do at once, and then at an interval until ctx ends.
func Repeat(ctx context.Context, every time.Duration, do func(context.Context)) {
	_ = Until(ctx, every, "", func(ctx context.Context) (bool, string) {
		if ctx.Err() == nil {
			do(ctx)
		}
		return false, ""
	})
}

// For waits for a duration. It returns the error of ctx if that ends first.
func For(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
