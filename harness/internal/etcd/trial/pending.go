package trial

import (
	"context"
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// statesOfRunning returns the state of etcd on each host that is powered on, or nil if one is unknown.
func statesOfRunning(ctx context.Context, r harness.Recovered) (list []harness.EtcdState) {
	all, err := r.Select(ctx, harness.Everyone)
	if err != nil {
		return nil
	}
	for _, h := range all {
		switch state, err := h.Etcd(ctx); {
		case err == nil:
			list = append(list, state)
		case !errors.Is(err, harness.ErrHostOff):
			return nil
		}
	}
	return list
}

// noneHasFailed reports whether every etcd is meant to run, and none has exited between two observations.
func noneHasFailed(before, now []harness.EtcdState) bool {
	return allMeantToRun(now) && slices.EqualFunc(before, now, func(was, is harness.EtcdState) bool { return was.Exits == is.Exits })
}

// allMeantToRun reports whether every host was observed to run etcd, or to be about to start it.
func allMeantToRun(list []harness.EtcdState) bool {
	isBlocked := func(s harness.EtcdState) bool { return !s.Manifest || (s.PID == 0 && s.Problem != "") }
	return len(list) > 0 && !slices.ContainsFunc(list, isBlocked)
}
