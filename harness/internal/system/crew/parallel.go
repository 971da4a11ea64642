package crew

import (
	"context"
	"errors"
)

// This file calls a function concurrently for several hosts or backups, because sequential calls would lengthen the
// measured outage.

// Each calls do for all items at once, and waits for the calls. It panics if do did.
func Each[In any](items []In, do func(i int, item In)) {
	var calls Crew
	for i, item := range items {
		calls.Go(func() { do(i, item) })
	}
	calls.Wait()
}

// Map is Each for a function with a result. It returns the results in the items' order.
func Map[In, Out any](items []In, do func(In) Out) []Out {
	results := make([]Out, len(items))
	Each(items, func(i int, item In) { results[i] = do(item) })
	return results
}

// Do is Map for a function that returns only an error. It joins the errors.
func Do[In any](items []In, do func(In) error) error { return errors.Join(Map(items, do)...) }

// InBackground starts do. The returned function ends its context, and waits for it.
func InBackground(ctx context.Context, do func(context.Context)) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running Crew
	running.Go(func() { do(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}
