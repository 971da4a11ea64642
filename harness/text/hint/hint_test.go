package hint_test

import (
	"errors"
	"fmt"
	"io/fs"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

func TestHintFollowsTheErrorAndKeepsItsCause(t *testing.T) {
	err := hint.Add(fmt.Errorf("read a.db: %w", fs.ErrNotExist), "try %s", "b.db")
	if want := "read a.db: file does not exist\nhint: try b.db"; err.Error() != want {
		t.Errorf("got %q, want %q", err, want)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		t.Error("the cause is lost")
	}
	if problem, advice := hint.Cut(err.Error()); problem != "read a.db: file does not exist" || advice != "try b.db" {
		t.Errorf("cut into %q and %q", problem, advice)
	}
}

func TestDefaultYieldsToAWrappedHint(t *testing.T) {
	full := errors.New("full")
	for want, err := range map[string]error{
		"full\nhint: free 10%":           hint.Default(full, "free 10%"),
		"write: full\nhint: remove a.db": hint.Default(fmt.Errorf("write: %w", hint.Add(full, "remove a.db")), "free space"),
		"full":                           hint.Default(full, ""),
	} {
		if err.Error() != want {
			t.Errorf("got %q, want %q", err, want)
		}
	}
}

func TestNoErrorGetsNoHint(t *testing.T) {
	if err := errors.Join(hint.Add(nil, "try again"), hint.Default(nil, "try again")); err != nil {
		t.Error(err)
	}
}
