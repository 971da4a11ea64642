package manual

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// If there is no room for what somebody asks for, they hear where, and what they can do. It does not end the
// drill, unless the recovery has not begun.
func TestFullDiskIsARefusalWithAHint(t *testing.T) {
	full := &fs.PathError{Op: "mkdir", Path: "m4", Err: syscall.ENOSPC}
	onM1 := []string{"no space left on device", "\nhint: the disk of host m1 is full: free some space with firedrill host exec m1 -- rm FILE"}
	by := []harness.Mark{harness.Struck, harness.ProcedureBegan}
	for name, c := range map[string]struct {
		host    string
		err     error
		marks   []harness.Mark
		refused bool
		says    []string
	}{
		"a host that is ordered":  {"", harnessError{full}, by, true, []string{"m4", "no space left on device", "\nhint: the disk is full: "}},
		"a copy to a host":        {"m1", fmt.Errorf("upload /x to m1: write /x: %w", syscall.ENOSPC), by, true, append(onM1, "upload /x to m1")},
		"a host powered on":       {"m1", fmt.Errorf("power on m1: %w", full), by, true, append(onM1, "power on m1")},
		"what is hinted at":       {"m1", hint.Add(full, "another"), by, true, []string{"\nhint: another"}},
		"another mistake":         {"m1", site.ErrMistake, by, true, []string{site.ErrMistake.Error()}},
		"before anybody recovers": {"", harnessError{full}, by[:1], false, nil},
		"what broke otherwise":    {"", harnessError{errors.New("the engine is gone")}, by, false, nil},
		"an agent that is lost":   {"m1", fmt.Errorf("run sh on m1: %w", harness.ErrAgentLost), by, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := sitetest.Build(t, 0)
			s.Marks(c.marks...)
			err := New(&recoverer.Procedure{Site: s.Site, Recorder: s.Recorder}).API("").classify(t.Context(), c.host, c.err)
			var no *bastion.Refusal
			if refused := errors.As(err, &no); refused != c.refused || !errors.Is(err, c.err) {
				t.Errorf("refused: %v, %v", refused, err)
			}
			if ended := s.Ended != nil; ended == c.refused {
				t.Errorf("it ended: %v, %v", ended, s.Ended)
			}
			for _, want := range c.says {
				if !strings.Contains(err.Error(), want) || strings.Count(err.Error(), "hint: ") > 1 {
					t.Errorf("it does not say %q: %v", want, err)
				}
			}
		})
	}
}
