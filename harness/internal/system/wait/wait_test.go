package wait_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

func TestUntil(t *testing.T) {
	looks := 0
	err := wait.Until(t.Context(), time.Millisecond, "it was looked at three times", func(context.Context) (bool, string) {
		looks++
		return looks == 3, ""
	})
	if err != nil || looks != 3 {
		t.Errorf("%d looks, %v", looks, err)
	}
}

// What is seen once the time is over is often only that the time is over.
func TestTheTimeIsOver(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	late := errors.New("too late")
	seen := []string{"m2 is off", "context canceled"}
	err := wait.Until(ctx, time.Millisecond, "m2 serves", func(context.Context) (bool, string) {
		now := seen[0]
		if len(seen) > 1 {
			seen = seen[1:]
		} else { // a tick that is due may cause another look
			cancel(late)
		}
		return false, now
	})
	if !errors.Is(err, late) || !strings.Contains(err.Error(), "wait until m2 serves") || !strings.HasSuffix(err.Error(), "last seen: m2 is off") {
		t.Error(err)
	}
}

func TestItCannotHoldAnyMore(t *testing.T) {
	gone := errors.New("m2 is gone")
	err := wait.UntilOr(t.Context(), time.Hour, "m2 serves", func(context.Context) (bool, string, error) { return false, "", gone })
	if !errors.Is(err, gone) {
		t.Error(err)
	}
}
