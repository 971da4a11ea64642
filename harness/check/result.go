package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maxListed is the maximum length of Result.Offending.
const maxListed = 5

func held(format string, args ...any) harness.Result {
	return harness.Result{Verdict: harness.Held, Detail: fmt.Sprintf(format, args...)}
}

func violated(offending []string, format string, args ...any) harness.Result {
	return harness.Result{Verdict: harness.Violated, Detail: fmt.Sprintf(format, args...), Offending: offending[:min(maxListed, len(offending))]}
}

// notSeen returns an Inconclusive result, whose text explains which evidence is missing.
func notSeen(format string, args ...any) harness.Result {
	return harness.Result{Detail: fmt.Sprintf(format, args...)}
}

// conclude returns Violated if anything is wrong, else Inconclusive if anything is missing, else Held with this text.
func conclude(wrong, missing []string, format string, args ...any) harness.Result {
	switch {
	case len(wrong) > 0:
		return violated(wrong, "%s", wrong[0])
	case len(missing) > 0:
		return notSeen("%s", strings.Join(missing, "; "))
	}
	return held(format, args...)
}

// find returns the first element that matches.
func find[T any](list []T, matches func(T) bool) (found T, ok bool) {
	if at := slices.IndexFunc(list, matches); at >= 0 {
		return list[at], true
	}
	return found, false
}

// none is embedded by checks that need no post-recovery test.
type none struct{}

// Needs returns no post-recovery test.
func (none) Needs() []harness.TrialSpec { return nil }
